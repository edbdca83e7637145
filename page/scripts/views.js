// SPDX-License-Identifier: Apache-2.0
// views.js: the command line of each view.

// "takes": every address, every one with a log, or only one. "typed" is what the box has at first.
// The lines of a wide view are rows, and so are not wrapped.
export const VIEWS = [
  { name: 'Overview', command: ['info'], takes: 'all', hint: '--verbose   --static-voters=1,2,3' },
  { name: 'Report', command: ['report', '--output=html'], takes: 'logs', hint: '--time=14:00..15:00   --topic=orders' },
  { name: 'Problems', command: ['image', '--problems'], takes: 'one', hint: '--verbose   @14:05   --without=3' },
  { name: 'Verify', command: ['verify'], takes: 'all', hint: '--only=start --release=4.3.1' },
  { name: 'Image', command: ['image'], takes: 'one', hint: 'topics/orders   brokers   --leaderless   @14:05', isWide: true },
  { name: 'History', command: ['history'], takes: 'one', hint: 'orders   orders/3   brokers/11', typed: '--brokers', isWide: true },
];

// The paths that a view can take.
export function pathsFor(view, addresses) {
  const logs = addresses.filter(({ hasLog }) => hasLog);

  return (view.takes === 'all' || !logs.length ? addresses : logs).map(({ path }) => path);
}

// Quotes keep blanks, as in a shell.
function splitWords(text) {
  return (text.match(/(?:'[^']*'|"[^"]*"|\S)+/g) ?? []).map((word) => word.replace(/'([^']*)'|"([^"]*)"/g, '$1$2'));
}

// A word that begins with @ is a point, and so belongs to the addresses.
export function commandOf(view, paths, typed) {
  const words = splitWords(typed);
  const index = words.findIndex((word) => word.startsWith('@'));
  const [point] = index < 0 ? [''] : words.splice(index, 1);

  return ['kmeta', ...view.command, ...paths.map((path) => path + point), ...words];
}

export function forShell(words) {
  return words.map((word) => (/^[\w@%+=:,./-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`)).join(' ');
}

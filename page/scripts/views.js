// SPDX-License-Identifier: Apache-2.0
// views.js: the command line of each view.

// "takes": every address, every one with a log, only one, or two states. "typed" is what the box has at first.
// The lines of a wide view are rows, and so are not wrapped.
export const VIEWS = [
  { name: 'Overview', command: ['info'], takes: 'all', hint: '--verbose   --static-voters=1,2,3' },
  { name: 'Report', command: ['report', '--output=html'], takes: 'logs', hint: '--time=14:00..15:00   --topic=orders' },
  { name: 'Problems', command: ['image', '--problems'], takes: 'one', hint: '--verbose   @14:05   --without=3' },
  { name: 'Verify', command: ['verify'], takes: 'all', hint: '--only=start --release=4.3.1' },
  { name: 'Topics', command: ['topics'], takes: 'one', isWide: true,
    hint: 'orders   --sort=-partitions   --under-replicated   @14:05' },
  { name: 'Partitions', command: ['partitions'], takes: 'one', isWide: true, hint: 'orders   --leaderless   --broker=3   @14:05' },
  { name: 'Brokers', command: ['brokers'], takes: 'one', isWide: true, hint: '--sort=rack   @14:05' },
  { name: 'Records', command: ['dump'], takes: 'one', isWide: true, canSave: true, opensOnEnd: true,
    hint: '--topic=orders   --type=CONFIG   --time=14:00..15:00   --grep=TEXT   --since=start' },
  { name: 'Difference', command: ['diff'], takes: 'two', isWide: true, hasSummary: true,
    hint: '@14:00 @14:05   @snapshot-1 @snapshot   --topic=orders   -v   --stat   --by-name' },
  { name: 'Image', command: ['image'], takes: 'one', hint: 'topics/orders   brokers   --leaderless   @14:05', isWide: true },
  { name: 'History', command: ['history'], takes: 'one', hint: 'orders   orders/3   brokers/11', typed: '--brokers', isWide: true },
];

const OTHER_FORM = /^(--stat|--summary|--name-only|-v|--verbose|-o|--output|--json|--log|-h|--help)/;
const DETAILS_PER_LINE = 200;

// The paths that a view can take.
export function pathsFor(view, { addresses, snapshots }) {
  const logs = addresses.filter(({ hasLog }) => hasLog);
  const paths = (view.takes === 'all' || !logs.length ? addresses : logs).map(({ path }) => path);

  return view.takes === 'two' ? [...new Set([...paths, ...snapshots])] : paths;
}

// What to compare at first: two snapshots that were dropped by themselves, two logs, or a log with its own past.
export function firstPair(paths, snapshots) {
  const dropped = snapshots.filter((path) => !path.includes('/'));
  const [older, newer = older] = dropped.length > 1 ? dropped : paths.filter((path, index) => !index || !snapshots.includes(path));

  return [older, newer];
}

// Quotes keep blanks, as in a shell.
function splitWords(text) {
  return (text.match(/(?:'[^']*'|"[^"]*"|\S)+/g) ?? []).map((word) => word.replace(/'([^']*)'|"([^"]*)"/g, '$1$2'));
}

function takePoint(words) {
  const index = words.findIndex((word) => word.startsWith('@'));

  return index < 0 ? undefined : words.splice(index, 1)[0];
}

function firstPoint(path, snapshots) {
  return snapshots.some((snapshot) => path === '.' || snapshot.startsWith(`${path}/`)) ? '@snapshot' : '@start';
}

// Without words, a log shows its end. A snapshot has no news there, and a compressed file cannot be read backwards.
export function openingWords(view, path) {
  return view.opensOnEnd && !/\.(checkpoint|gz|zst|lz4)$/.test(path) ? '--fold --tail=100' : '';
}

// A word that begins with @ is a point, and so belongs to the addresses. Two states each have their own.
export function commandOf(view, chosen, typed, snapshots) {
  const words = splitWords(typed);
  const paths = words.some((word) => word.startsWith('--since')) ? [...new Set(chosen)] : chosen;
  const point = takePoint(words) ?? (view.takes === 'two' && paths[0] === paths[1] ? firstPoint(paths[0], snapshots) : '');
  const later = view.takes === 'two' ? (takePoint(words) ?? '') : point;

  if (view.hasSummary && !words.some((word) => OTHER_FORM.test(word))) words.push('--summary');
  return ['kmeta', ...view.command, ...paths.map((path, index) => path + (index ? later : point)), ...words];
}

// The command that prints a summary again with the changes under each line, if the output is a summary.
export function detailsCommand(command) {
  const forms = command.filter((word) => OTHER_FORM.test(word));

  return forms.join() === '--summary' ? [...command, '--verbose', `--limit=${DETAILS_PER_LINE}`] : undefined;
}

export function forShell(words) {
  return words.map((word) => (/^[\w@%+=:,./-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`)).join(' ');
}

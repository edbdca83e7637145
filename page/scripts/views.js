// SPDX-License-Identifier: Apache-2.0
// views.js: the command line of each view.
import { forShell, splitWords } from './words.js';

const TABLE = { takes: 'one', isWide: true, hasMoment: true, isTable: true };

// "takes": every address, every one with a log, only one, or two states. "typed" is what the box has at first.
// The lines of a wide view are rows, and so are not wrapped. The command lines of pages are in queries.js, and those of
// tables in tables.js. All views with a moment show the state at the same point.
export const VIEWS = [
  { name: 'Records', takes: 'one', isWide: true, hasPages: true,
    hint: 'a topic or a text   isr<2   --type=CONFIG   --time=14:00..15:00   --since=start' },
  { name: 'Image', command: ['image'], takes: 'one', isWide: true, hasMoment: true,
    hint: 'topics/orders   brokers   --leaderless   @14:05' },
  { name: 'Difference', command: ['diff'], takes: 'two', isWide: true, hasSummary: true,
    hint: '@14:00 @14:05   @snapshot-1 @snapshot   --topic=orders   -v   --stat   --by-name' },
  { name: 'Verify', command: ['verify'], takes: 'all', hint: '--only=start --release=4.3.1' },
  { name: 'Overview', command: ['info'], takes: 'all', hint: '--verbose   --static-voters=1,2,3' },
  { name: 'Report', command: ['report', '--output=html'], takes: 'logs', hint: '--time=14:00..15:00   --topic=orders' },
  { name: 'Problems', command: ['image', '--problems'], takes: 'one', hasMoment: true, hint: '--verbose   @14:05   --without=3' },
  { name: 'Topics', command: ['topics'], ...TABLE, findsParts: true,
    hint: 'a name, or a part of it   --under-replicated   @14:05' },
  { name: 'Partitions', command: ['partitions'], ...TABLE, hint: 'orders   --leaderless   --broker=3   @14:05' },
  { name: 'Brokers', command: ['brokers'], ...TABLE, hint: '--sort=rack   @14:05' },
  { name: 'Configs', command: ['configs'], ...TABLE, hint: 'orders   --broker=3   @14:05' },
  { name: 'ACLs', command: ['acls'], ...TABLE, hint: '--topic=orders   --sort=resource   @14:05' },
  { name: 'History', command: ['history'], takes: 'one', hint: 'orders   orders/3   brokers/11', typed: '--brokers', isWide: true },
];

const OTHER_FORM = /^(--stat|--summary|--name-only|-v|--verbose|-o|--output|--json|--log|-h|--help)/;
const DETAILS_PER_LINE = 200;

export const viewNamed = (name) => VIEWS.find((view) => view.name === name);

// A further disk of a broker has no log.
const withLog = (addresses) => (addresses.some(({ hasLog }) => hasLog) ? addresses.filter(({ hasLog }) => hasLog) : addresses);

// The addresses that a view can take. The first is the default: a log, or else the newest snapshot.
export function choicesFor(view, { addresses, snapshots }) {
  if (view.takes === 'all') return addresses;
  if (view.takes === 'logs') return withLog(addresses);
  const others = withLog(addresses).filter(({ isSnapshot, isDirectory }) => !isSnapshot || (isDirectory && !view.hasPages));
  const choices = [...others, ...snapshots.toReversed()];

  return choices.length ? choices : addresses;
}

// What to compare at first: two logs, a snapshot with a log, a log with its own past, or the two newest snapshots.
export function firstPair({ addresses, snapshots }) {
  const all = withLog(addresses);
  const logs = all.filter(({ isSnapshot }) => !isSnapshot);

  if (logs.length > 1) return logs.slice(0, 2);
  if (all.length > 1) return all.length - logs.length > 1 ? all.slice(-2) : [all[1], logs[0]];
  return all[0].past || snapshots.length < 2 ? [all[0], all[0]] : snapshots.slice(-2);
}

export const isOneState = ([older, newer]) => older.path === newer.path && !older.past;

// Loose files are passed by name, but only their directory can have a point.
export const operandsOf = ({ path, files }, point = '') => (files && !point ? files : [path + point]);

function takePoint(words) {
  const index = words.findIndex((word) => word.startsWith('@'));

  return index < 0 ? undefined : words.splice(index, 1)[0];
}

export const isTime = (point) => Boolean(point) && !/^@(\d+$|start|snap)/.test(point);

// Separates the point from the rest of the box. A command refuses --until beside a point, so that counts as one.
// Without a value it stays, for the command to explain. So does a time, which includes all of its minute only there.
export function splitMoment(typed) {
  const words = splitWords(typed);
  const index = words.findIndex((word, at) => /^--until=./.test(word) || (word === '--until' && words[at + 1]));
  const point = index < 0 ? takePoint(words)
    : words.splice(index, words[index] === '--until' ? 2 : 1).join('=').replace(/^--until=@?/, '@');

  if (point === '@end') return { point: '', rest: forShell(words) };
  if (index >= 0 && isTime(point)) return { point: '', rest: typed };
  return point ? { point, rest: forShell(words) } : { rest: typed };
}

// A time depends on --utc, which belongs to one view, so the views share its offset. Nothing: the view will say what is wrong.
export async function resolveTime(address, { point, rest }, run) {
  const zone = splitWords(rest).filter((word) => word === '--utc');
  const { status, output } = await run(['kmeta', 'dump', ...operandsOf(address, point), ...zone, '--tail=1', '--json']);
  const [, offset, timestamp] = (status === 0 && /^\{"offset":(\d+),"timestamp":(\d+)/.exec(output)) || [];
  const time = new Date(Number(timestamp)).toLocaleString('sv', zone.length ? { timeZone: 'UTC', timeZoneName: 'short' } : {});

  return offset && { point: `@${BigInt(offset) + 1n}`, time };
}

// Two states each have their own point.
function takeSides([older, newer], words) {
  const isSame = older.path === newer.path;

  if (isSame && words.some((word) => word.startsWith('--since'))) return [older.path + (takePoint(words) ?? '')];
  return [older.path + (takePoint(words) ?? (isSame ? older.past : '')), newer.path + (takePoint(words) ?? '')];
}

function takeOperands(chosen, words, moment) {
  const point = moment || takePoint(words);

  return chosen.flatMap((address) => operandsOf(address, point));
}

// A word that begins with @ is a point, and so belongs to the addresses.
export function commandOf(view, chosen, typed, moment) {
  const words = splitWords(typed);
  const operands = (view.takes === 'two' ? takeSides : takeOperands)(chosen, words, moment);

  // At the end, it would become the value of an option that lacks one.
  if (view.hasSummary && !words.some((word) => OTHER_FORM.test(word))) words.unshift('--summary');
  return ['kmeta', ...view.command, ...operands, ...words];
}

// The command that prints a summary again with the changes under each line, if the output is a summary.
export function detailsCommand(command) {
  const forms = command.filter((word) => OTHER_FORM.test(word));

  return forms.join() === '--summary' ? [...command, '--verbose', `--limit=${DETAILS_PER_LINE}`] : undefined;
}

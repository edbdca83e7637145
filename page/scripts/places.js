// SPDX-License-Identifier: Apache-2.0
// places.js: finds the pages of Records before and after one, and the page of a point. "run" runs a command line.
//
// A place is { since } for a page that is read forwards, or { until, isBackward }. Without the point, it is the first or last.
// Where a damaged log has offsets out of order, they cannot mark a page. Its place is then { tail, size }: it has the first
// "size" of the last "tail" records. "jump" is the point to which the user has jumped, also on the pages that follow.
import { hasOption, listCommand, pageSize } from './queries.js';
import { UNEVALUATED } from './status.js';

const LAST = { isBackward: true };

// Status 2 may only say that --salvage has passed damage, or that no record is known to match.
export function hasStopped({ words }, { status, output, messages }) {
  return status === 2 ? !words.includes('--salvage') && Boolean(output || !UNEVALUATED.test(messages)) : !(status < 2);
}

// Folded no-ops count neither here nor for --tail. NaN: the command has failed.
async function countOf(query, run, ...more) {
  return Number.parseInt((await run([...listCommand(query), ...more, '--count'])).output, 10);
}

// The records from a point on need not be the last ones, so a jump stays a filter of all its pages.
async function neighboursByCount(query, { since, jump, ...place }, count, run) {
  const total = await countOf(query, run, ...(since ? [`--since=${since}`] : []));
  const tail = place.tail ?? (place.isBackward ? count : total);
  const size = Math.min(pageSize(query), total - tail);

  return {
    earlier: size > 0 && { since, jump, tail: tail + size, size },
    later: count > 0 && tail > count && { since, tail: tail - count },
  };
}

// A page without rows is after the last record, and its point may be after the user's --until.
function neighboursByOffset(query, place, count, result, rows) {
  const isIncomplete = result.isCut || hasStopped(query, result);
  const goesOn = isIncomplete || count >= pageSize(query);
  const hasEarlier = place.isBackward ? goesOn : place.since !== undefined;
  const hasLater = place.isBackward ? isIncomplete || place.until !== undefined : goesOn;

  if (!rows.length) return { earlier: place.since !== undefined && LAST };
  return {
    earlier: hasEarlier && rows[0].first > 0 && { isBackward: true, until: rows[0].first },
    later: hasLater && { since: rows.at(-1).last + 1n },
  };
}

// Returns the places of the pages before and after this one, where there may be such.
export function neighbours(query, place, result, rows, run) {
  const count = rows.filter(({ isFolded }) => !isFolded).length;

  return query.isUnordered ? neighboursByCount(query, place, count, run) : neighboursByOffset(query, place, count, result, rows);
}

// The point replaces the user's --since, so one that comes before it leads to the first page. Points may be times or words, so
// they are compared by their records. A point that the command refuses stays, for the command to explain.
export async function placeOfJump(query, point, run) {
  const isEarlier = hasOption(query, 'since') && (await countOf(query, run, `--since=${point}`)) >= (await countOf(query, run));

  return isEarlier ? {} : { since: point, jump: point };
}

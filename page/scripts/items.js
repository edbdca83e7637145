// SPDX-License-Identifier: Apache-2.0
// items.js: decides what stays open after a drop, and where it lies. An item is a file, folder or archive that was dropped:
// { name, entries, notes, isLoose, isRefused, group }. The items of a group share a directory.

const areDistinct = (items) => new Set(items.map(({ name }) => name)).size === items.length;
const areLoose = (items) => items.every(({ isLoose }) => isLoose);

// Loose files join the last group, unless it has one of their names. A folder stays only if the page has asked for more.
function joinItems(open, dropped, hasAsked) {
  const kept = areLoose(dropped) && (areLoose(open) || hasAsked) ? open : [];
  const last = kept.at(-1)?.group ?? 0;
  const joined = [...kept.filter(({ group }) => group === last), ...dropped];
  const first = areLoose(joined) && areDistinct(joined) ? last : last + 1;
  const step = areDistinct(dropped) ? 0 : 1;

  return [...kept, ...dropped.map((item, index) => ({ ...item, group: first + step * index }))];
}

// A refused file is opened only if there is nothing else, so that kmeta says what it is.
export function addItems(open, dropped, hasAsked) {
  const [before, added] = [open, dropped].map((items) => items.filter(({ isRefused }) => !isRefused));

  if (!before.length && !added.length) return { kept: joinItems([], dropped), skipped: [] };
  const skipped = dropped.filter(({ isRefused }) => isRefused);

  return { kept: added.length ? joinItems(before, added, hasAsked) : before, skipped };
}

// Gives each item its directory and path. Several groups get directories with numbers.
export function placeItems(items) {
  const groups = [...new Set(items.map(({ group }) => group))];

  return items.map((item) => {
    const directory = groups.length > 1 ? String(groups.indexOf(item.group) + 1) : '.';

    return { ...item, directory, path: groups.length > 1 ? `${directory}/${item.name}` : item.name };
  });
}

export function entriesOf(placed) {
  return placed.flatMap(({ name, path, entries }) =>
    entries.map((entry) => ({ ...entry, path: path + entry.path.slice(name.length) })));
}

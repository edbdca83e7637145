// SPDX-License-Identifier: Apache-2.0
// words.js: splits the text of the box into words, spells its options in one way, and joins words again.

const optionsByCommand = new Map();

// Quotes keep blanks, as in a shell.
export function splitWords(text) {
  return (text.match(/(?:'[^']*'|"[^"]*"|\S)+/g) ?? []).map((word) => word.replace(/'([^']*)'|"([^"]*)"/g, '$1$2'));
}

// splitWords() reads this back.
export function forShell(words) {
  return words.map((word) => (/^[\w@%+=:,./-]+$/.test(word) ? word : `'${word.replaceAll("'", `'"'"'`)}'`)).join(' ');
}

// True if no command would take a part of the text for a pattern, a list or a path.
export const isPlainName = (text) => /^[\w.-]+$/.test(text);

// The help tells "--topic orders" from "--utc orders".
async function optionsOf(command, run) {
  if (!optionsByCommand.get(command)?.length) {
    const { output = '' } = await run(['kmeta', command, '--help']);

    optionsByCommand.set(command, [...output.matchAll(/^ {2}(?:(-\w),| {3}) (--[\w-]+)(=?)/gm)]
      .map(([, short, long, equals]) => ({ short, long, hasValue: Boolean(equals) })));
  }
  return optionsByCommand.get(command);
}

// Removes an option and its value from the words, and returns it as one word in the long form.
function takeOption(words, known) {
  const [word, name, attached] = /^(--[^=]*|-.?)=?(.*)$/s.exec(words.shift());
  const option = known.find(({ short, long }) => name === short || name === long);

  // -h prints less than --help.
  if (!option || word === '-h') return word;
  if (!option.hasValue) return attached ? word : option.long;
  return `${option.long}=${word === name ? (words.shift() ?? '') : attached}`;
}

// Returns the words, with each option of the command but -h as --name or --name=value. "run" runs a command line.
export async function longForms(typed, command, run) {
  const words = splitWords(typed);
  const long = [];

  while (words.length && words[0] !== '--')
    long.push(words[0].startsWith('-') ? takeOption(words, await optionsOf(command, run)) : words.shift());
  return [...long, ...words];
}

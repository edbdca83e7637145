// SPDX-License-Identifier: Apache-2.0
// matches.js: keeps those lines of a dump in JSON whose records a dump in text has printed.

const OFFSET = /^(?: *|\{"offset":)(\d+)/;

const offsetOf = (line) => Number(OFFSET.exec(line)?.[1] ?? -1);

// Returns an output for runProgram(), which passes on whole lines. It is full if take() returns false.
function byLines(take) {
  const decoder = new TextDecoder();
  let rest = '';

  return {
    write(bytes) {
      const lines = decoder.decode(bytes, { stream: true }).split('\n');

      lines[0] = rest + lines[0];
      rest = lines.pop();
      return lines.every(take);
    },
  };
}

// "run" takes words and an output. Returns the worse exit status.
export function writeMatches(run, search, words, output) {
  const offsets = new Set();
  const encoder = new TextEncoder();
  const status = run(search, byLines((line) => offsets.add(offsetOf(line))));
  const keep = (line) => !offsets.has(offsetOf(line)) || output.write(encoder.encode(`${line}\n`));

  return offsets.size ? Math.max(status, run(words, byLines(keep))) : status;
}

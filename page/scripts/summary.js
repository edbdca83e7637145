// SPDX-License-Identifier: Apache-2.0
// summary.js: shows the summary of a diff, whose lines expand to the changes behind them.
import { element, showText } from './text.js';

const EXPANDS = /^( {2}|not listed)/;
// An element for each line of a huge summary would block the page for seconds, so later lines are plain text.
const EXPANDING_LINES = 1000;
const LINE_WITH_DETAILS = /^.*\n((?: {4}.*\n)*)/gm;

// Returns the details of each line of the summary.
function splitDetails({ output = '', isCut }) {
  const parts = [...output.matchAll(LINE_WITH_DETAILS)].map((match) => match[1]);

  return isCut ? parts.slice(0, -1) : parts;
}

// "load" runs the command with details, when the first line is expanded.
export function showSummary(place, text, load) {
  const lines = text.match(/.*\n/g) ?? [];
  let loaded;

  async function fill(body, line, index) {
    showText(body, '      loading');
    const result = await (loaded ??= load());
    const parts = (result.parts ??= splitDetails(result));
    const isCounts = !line.startsWith(' ');
    const details = isCounts ? !result.isCut && parts.findLast(Boolean) : parts[index];
    const absence = details === '' ? 'these partitions did not change, but their min.insync.replicas did'
      : 'too many changes to show; filter with --topic or --only';

    showText(body, details || `      ${result.failure ?? absence}`);
  }

  place.replaceChildren();
  lines.slice(0, EXPANDING_LINES).forEach((line, index) => {
    const head = element(EXPANDS.test(line) ? 'summary' : 'section');

    showText(head, line);
    if (EXPANDS.test(line)) {
      const body = element('div');

      place.appendChild(element('details', { ontoggle: () => fill(body, line, index) })).append(head, body);
    } else {
      place.append(head);
    }
  });
  if (lines.length > EXPANDING_LINES) showText(place.appendChild(element('section')), lines.slice(EXPANDING_LINES).join(''));
}

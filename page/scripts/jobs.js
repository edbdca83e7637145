// SPDX-License-Identifier: Apache-2.0
// jobs.js: gives each job a worker. Ending a worker is the only way to stop WebAssembly, and frees its memory.

// Starting a worker costs more than a small job, so one that has done such a job waits a moment for the next.
const SMALL_JOB_MILLISECONDS = 1000;
const IDLE_MILLISECONDS = 2000;

const idle = [];
const programs = new Map();
let workerUrl;

// page/assemble puts the parts into the page, with gzip and Base64.
function embedded(name) {
  const packed = Uint8Array.from(atob(document.getElementById(`part-${name}`).textContent), (letter) => letter.charCodeAt(0));

  return new Response(new Blob([packed]).stream().pipeThrough(new DecompressionStream('gzip'))).arrayBuffer();
}

function compiled(name) {
  if (!programs.has(name)) programs.set(name, embedded(name).then(WebAssembly.compile));
  return programs.get(name);
}

function keepWorker(worker) {
  idle.push({ worker, timer: setTimeout(() => idle.shift().worker.terminate(), IDLE_MILLISECONDS) });
}

async function takeWorker() {
  if (idle.length) {
    clearTimeout(idle.at(-1).timer);
    return idle.pop().worker;
  }
  workerUrl ??= URL.createObjectURL(new Blob([await embedded('worker')], { type: 'text/javascript' }));
  return new Worker(workerUrl);
}

function resultOf(worker, request, signal, onProgress) {
  return new Promise((resolve) => {
    signal.addEventListener('abort', () => resolve({}));
    worker.onmessage = ({ data }) => (data.progress ? onProgress(data.progress) : resolve(data));
    worker.onerror = ({ message }) => resolve({ failure: `kmeta stopped: ${message ?? 'its worker failed to start'}` });
    worker.postMessage(request);
  });
}

// Returns what worker.js answers, or { failure }. Once the signal is aborted, the result means nothing.
export async function doJob(request, signal, onProgress) {
  let worker;
  let isKept = false;

  try {
    const program = await compiled(request.program);

    worker = await takeWorker();
    const began = performance.now();
    const result = signal.aborted ? {} : await resultOf(worker, { ...request, program }, signal, onProgress);

    isKept = !signal.aborted && !result.failure && performance.now() - began < SMALL_JOB_MILLISECONDS;
    return result;
  } catch (error) {
    return { failure: `This browser cannot run kmeta: ${error}` };
  } finally {
    if (isKept) keepWorker(worker);
    else worker?.terminate();
  }
}

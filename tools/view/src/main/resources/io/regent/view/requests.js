// Requests to the broker that serves the page.

/** The broker responds within a second; the rest is for a slow network. */
const TIMEOUT_MS = 4000;

export async function get(path, parameters = {}) {
  const response = await fetch(`${path}?${new URLSearchParams(parameters)}`, { signal: AbortSignal.timeout(TIMEOUT_MS) });
  if (!response.ok) throw new Error(await response.text(), { cause: response.status });
  return response.json();
}

/** Runs a task again and again, with this pause between two runs. By default, it is skipped while the page is hidden. */
export async function repeat(pauseMs, task, isWanted = () => !document.hidden) {
  try {
    if (isWanted()) await task();
  } finally {
    setTimeout(repeat, pauseMs, pauseMs, task, isWanted);
  }
}

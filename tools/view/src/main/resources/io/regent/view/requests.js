// Requests to the broker that serves the page.

/** The broker responds within a second; the rest is for a slow network. */
const TIMEOUT_MS = 4000;

export async function get(path, parameters = {}) {
  const response = await fetch(`${path}?${new URLSearchParams(parameters)}`, { signal: AbortSignal.timeout(TIMEOUT_MS) });
  if (!response.ok) throw new Error(await response.text());
  return response.json();
}

/** Runs a task again and again while the page is visible, with this pause between two runs. */
export async function repeat(pauseMs, task) {
  try {
    if (!document.hidden) await task();
  } finally {
    setTimeout(repeat, pauseMs, pauseMs, task);
  }
}

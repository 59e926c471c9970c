import { toInterval } from '../data/ranges.js';
import { explain, post } from './gateway.js';

/**
 * Watches all ranges on one connection, from now on. The promise is rejected when the stream ends.
 * @param {KeyRange[]} ranges
 * @param {AbortSignal} signal
 * @param {(events: Api.Event[], bytes: number) => void} onResponse also called when a watch has been created
 * @returns {Promise<never>}
 */
export async function watchRanges(ranges, signal, onResponse) {
  const requests = ranges.map((range) => JSON.stringify({ create_request: { ...toInterval(range), fragment: true } }));
  const response = await post('watch', requests.join('\n'), signal);
  const reader = response.body?.pipeThrough(new TextDecoderStream()).getReader();
  let partialLine = '';
  for (let chunk = await reader?.read(); chunk && !chunk.done; chunk = await reader?.read()) {
    const lines = (partialLine + chunk.value).split('\n');
    partialLine = lines.pop() ?? '';
    for (const line of lines) {
      signal.throwIfAborted();
      onResponse(parseEvents(line), line.length);
    }
  }
  throw new Error('The member has ended the watch.');
}

/** @param {string} line */
function parseEvents(line) {
  /** @type {unknown} */
  const message = JSON.parse(line);
  const { result, error } = /** @type {Api.WatchLine} */ (message);
  if (!result || result.canceled) {
    throw explain(error?.message ?? result?.cancel_reason ?? 'The member has canceled the watch.');
  }
  return result.events ?? [];
}

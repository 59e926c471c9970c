import { toInterval } from '../data/ranges.js';
import { t } from '../language/language.js';
import { explain, post } from './gateway.js';

/**
 * Watches all ranges on one connection. The promise is rejected when the stream ends.
 * @param {KeyRange[]} ranges the index of a range is the ID of its watch
 * @param {number[]} starts the first revision for each range; a watch without one starts now
 * @param {AbortSignal} signal
 * @param {(response: Api.WatchResponse, bytes: number) => void} onResponse
 * @returns {Promise<never>}
 */
export async function watchRanges(ranges, starts, signal, onResponse) {
  const requests = ranges.map((range, index) =>
    JSON.stringify({
      create_request: { ...toInterval(range), watch_id: index, start_revision: starts[index], fragment: true },
    }),
  );
  const response = await post('watch', requests.join('\n'), signal);
  const reader = response.body?.pipeThrough(new TextDecoderStream()).getReader();
  const read = () => reader?.read().catch(() => undefined);
  let partialLine = '';
  for (let chunk = await read(); chunk && !chunk.done; chunk = await read()) {
    const lines = (partialLine + chunk.value).split('\n');
    partialLine = lines.pop() ?? '';
    for (const line of lines) {
      signal.throwIfAborted();
      onResponse(parseResponse(line), line.length);
    }
  }
  throw new Error(t('The connection has ended.'));
}

/** @param {string} line */
function parseResponse(line) {
  /** @type {unknown} */
  const message = JSON.parse(line);
  const { result, error } = /** @type {Api.WatchLine} */ (message);
  if (!result || (result.canceled && !result.compact_revision)) {
    throw explain(error?.message ?? result?.cancel_reason ?? t('The member has canceled the watch.'));
  }
  return result;
}

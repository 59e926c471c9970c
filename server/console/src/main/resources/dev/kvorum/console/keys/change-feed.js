import { asError } from '../client/gateway.js';
import { watchRanges } from '../client/watch.js';
import { fromBase64 } from '../data/bytes.js';

/** @typedef {{ key: Bytes, kind: 'Created' | 'Updated' | 'Deleted', revision: Api.Int64, millis: number }} Change */
/** @typedef {{ changes: Change[], state: 'Connecting' | 'Live' | 'Sampling', error?: Error }} Feed */

const MAX_CHANGES = 50;
const TICK_MILLIS = 500;
const MAX_EVENTS_PER_TICK = 250;
const MAX_BYTES_PER_TICK = 2 ** 20;
const PAUSE_MILLIS = 4000;

/**
 * @param {Api.Event} event
 * @returns {Change}
 */
function toChange({ type, kv }) {
  const kind = type === 'DELETE' ? 'Deleted' : kv.version === '1' ? 'Created' : 'Updated';
  return { key: fromBase64(kv.key), kind, revision: kv.mod_revision, millis: Date.now() };
}

/**
 * Keeps the latest changes in `store`, newest first, until the returned function is called. Under heavy writes it ends
 * the watch and starts a new one after a pause, so that neither the member nor the page has to handle every event.
 * @param {KeyRange[]} ranges
 * @param {import('../state/store.js').Store<Feed>} store
 */
export function followChanges(ranges, store) {
  let feed = store.value;
  let controller = new AbortController();
  let received = { events: 0, bytes: 0 };
  let retryTimer = 0;
  let overloadedAt = -Infinity;
  const connectedState = () => (performance.now() - overloadedAt < 2 * PAUSE_MILLIS ? 'Sampling' : 'Live');

  function reconnectLater() {
    controller.abort();
    retryTimer = window.setTimeout(connect, PAUSE_MILLIS);
  }

  /**
   * @param {Api.Event[]} events
   * @param {number} bytes
   */
  function onResponse(events, bytes) {
    received = { events: received.events + events.length, bytes: received.bytes + bytes };
    if (received.events > MAX_EVENTS_PER_TICK || received.bytes > MAX_BYTES_PER_TICK) {
      overloadedAt = performance.now();
      reconnectLater();
    }
    const latest = events.slice(-MAX_CHANGES).map(toChange).reverse();
    feed = {
      changes: [...latest, ...feed.changes].slice(0, MAX_CHANGES),
      state: connectedState(),
    };
  }

  function connect() {
    controller = new AbortController();
    const { signal } = controller;
    watchRanges(ranges, signal, onResponse).catch((/** @type {unknown} */ thrown) => {
      if (!signal.aborted) {
        feed = { ...feed, state: 'Connecting', error: asError(thrown) };
        reconnectLater();
      }
    });
  }

  const ticker = setInterval(() => {
    received = { events: 0, bytes: 0 };
    if (feed.state === 'Sampling') {
      feed = { ...feed, state: connectedState() };
    }
    store.set(feed);
  }, TICK_MILLIS);
  connect();
  return () => {
    controller.abort();
    clearInterval(ticker);
    clearTimeout(retryTimer);
  };
}

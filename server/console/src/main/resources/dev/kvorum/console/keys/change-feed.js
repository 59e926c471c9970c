import { asError } from '../client/gateway.js';
import { watchRanges } from '../client/watch.js';
import { fromBase64 } from '../data/bytes.js';
import { amount } from '../data/format.js';
import { t } from '../language/language.js';

/** @import { ChangeKind } from '../components/change-badge.js' */

/** @typedef {{ key: Bytes, kind: ChangeKind, revision: Api.Int64, millis: number }} Change */

/**
 * @typedef {object} Feed
 * @property {Change[]} changes
 * @property {'connecting' | 'live' | 'sampling'} state
 * @property {number[]} starts for each range, the revision at which its next watch continues
 * @property {boolean} [hasGap] whether revisions were skipped
 * @property {Error} [error]
 */

const MAX_CHANGES = 50;
const TICK_MILLIS = 500;
const MAX_EVENTS_PER_TICK = 250;
const MAX_BYTES_PER_TICK = 2 ** 20;
const PAUSE_MILLIS = 4000;
const CONNECT_MILLIS = 5000;

/** To catch up, the member reads the revisions of all keys, however few of them are watched. */
const MAX_CATCH_UP_REVISIONS = 10_000;

/**
 * @param {Api.Event} event
 * @returns {Change}
 */
function toChange({ type, kv }) {
  const kind = type === 'DELETE' ? 'DELETED' : kv.version === '1' ? 'CREATED' : 'UPDATED';
  return { key: fromBase64(kv.key), kind, revision: kv.mod_revision, millis: Date.now() };
}

/**
 * Ranges catch up independently, and a revision that was received in part is repeated.
 * @param {Change[]} changes
 * @param {Api.Event[]} events
 */
function merge(changes, events) {
  const added = events
    .slice(-MAX_CHANGES)
    .map(toChange)
    .reverse()
    .filter(({ key, revision }) => !changes.some((known) => known.revision === revision && known.key === key));
  return [...added, ...changes].sort((x, y) => amount(y.revision) - amount(x.revision)).slice(0, MAX_CHANGES);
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
  let timer = 0;
  let overloadedAt = -Infinity;
  const connectedState = () => (performance.now() - overloadedAt < 2 * PAUSE_MILLIS ? 'sampling' : 'live');

  /** @param {number} millis */
  function reconnectAfter(millis) {
    controller.abort();
    clearTimeout(timer);
    timer = window.setTimeout(connect, millis);
  }

  /** @param {number} pauseMillis */
  function skipAhead(pauseMillis) {
    feed = { ...feed, starts: [], hasGap: true, state: connectedState() };
    reconnectAfter(pauseMillis);
  }

  /**
   * @param {Api.WatchResponse} response
   * @param {number} bytes
   */
  function onResponse({ header, watch_id: id, created, fragment, compact_revision: compacted, events = [] }, bytes) {
    clearTimeout(timer);
    const starts = [...feed.starts];
    const start = starts[amount(id)] ?? amount(header.revision) + 1;
    const last = events.at(-1);
    starts[amount(id)] = last ? amount(last.kv.mod_revision) + (fragment ? 0 : 1) : start;
    feed = { changes: merge(feed.changes, events), state: connectedState(), starts, hasGap: feed.hasGap };
    received = { events: received.events + events.length, bytes: received.bytes + bytes };
    // This is negative after a restore of an older backup.
    const behind = created ? amount(header.revision) + 1 - start : 0;
    if (compacted || behind < 0 || behind > MAX_CATCH_UP_REVISIONS) {
      skipAhead(0);
    } else if (received.events > MAX_EVENTS_PER_TICK || received.bytes > MAX_BYTES_PER_TICK) {
      overloadedAt = performance.now();
      skipAhead(PAUSE_MILLIS);
    }
  }

  function connect() {
    controller = new AbortController();
    const { signal } = controller;
    timer = window.setTimeout(() => {
      const error = new Error(
        t('The watch has no answer yet. If you use a proxy, turn off its buffering of responses.'),
      );
      feed = { ...feed, state: 'connecting', error };
    }, CONNECT_MILLIS);
    watchRanges(ranges, feed.starts, signal, onResponse).catch((/** @type {unknown} */ thrown) => {
      if (!signal.aborted) {
        feed = { ...feed, state: 'connecting', error: asError(thrown) };
        reconnectAfter(PAUSE_MILLIS);
      }
    });
  }

  const ticker = setInterval(() => {
    received = { events: 0, bytes: 0 };
    if (feed.state === 'sampling') {
      feed = { ...feed, state: connectedState() };
    }
    store.set(feed);
  }, TICK_MILLIS);
  connect();
  return () => {
    controller.abort();
    store.set({ ...feed, state: 'connecting' });
    clearInterval(ticker);
    clearTimeout(timer);
  };
}

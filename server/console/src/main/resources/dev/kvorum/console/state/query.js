import { useLayoutEffect, useMemo, useState } from 'preact/hooks';
import { NotFoundError, asError } from '../client/gateway.js';
import { Store, useStore } from './store.js';

/** A poll waits this many times as long as its last call took, so costly calls put little load on the member. */
const BACKOFF_FACTOR = 10;

/** In an incident all calls are slow, and the page must still follow it. */
const MAX_BACKOFF_INTERVALS = 3;

const generation = new Store(0);

export const tabVisible = new Store(!document.hidden);
document.addEventListener('visibilitychange', () => tabVisible.set(!document.hidden));

/** Repeats all queries on the page, for example after a write. */
export function refreshAll() {
  generation.set(generation.value + 1);
}

/**
 * Loads data, and loads it again when the inputs change. It never returns the data of other inputs.
 * @template T
 * @param {(signal: AbortSignal, previous: T | undefined) => Promise<T>} load
 * @param {unknown[]} inputs
 * @param {number} [pollMillis] the least pause between two loads; a hidden tab does not poll
 * @returns {Query<T>}
 */
export function useQuery(load, inputs, pollMillis) {
  const slot = useMemo(() => new Store(/** @type {Query<T>} */ ({})), inputs);
  const isPolling = useStore(tabVisible) && pollMillis !== undefined;
  const refreshes = useStore(generation);
  useLayoutEffect(() => {
    const controller = new AbortController();
    let timer = 0;
    async function run() {
      const started = performance.now();
      const result = await load(controller.signal, slot.value.data).then(
        (data) => ({ data }),
        (/** @type {unknown} */ thrown) => ({
          data: thrown instanceof NotFoundError ? undefined : slot.value.data,
          error: asError(thrown),
        }),
      );
      if (controller.signal.aborted) {
        return;
      }
      slot.set(result);
      if (isPolling && !(slot.value.error instanceof NotFoundError)) {
        const backoff = Math.min(BACKOFF_FACTOR * (performance.now() - started), MAX_BACKOFF_INTERVALS * pollMillis);
        timer = window.setTimeout(() => void run(), Math.max(pollMillis, backoff));
      }
    }
    if (tabVisible.value || pollMillis === undefined || slot.value.data === undefined) {
      void run();
    }
    return () => {
      controller.abort();
      clearTimeout(timer);
    };
  }, [slot, isPolling, pollMillis, refreshes]);
  return useStore(slot);
}

/** The state of an action that the user starts, such as saving a form. */
export function useAction() {
  const [state, setState] = useState(/** @type {{ isBusy: boolean, error?: Error }} */ ({ isBusy: false }));
  /** @param {() => unknown} action may return a promise */
  async function run(action) {
    setState({ isBusy: true });
    try {
      await action();
      setState({ isBusy: false });
    } catch (thrown) {
      setState({ isBusy: false, error: asError(thrown) });
    }
  }
  return {
    ...state,
    /** @param {() => unknown} action */
    start(action) {
      if (!state.isBusy) {
        void run(action);
      }
    },
  };
}

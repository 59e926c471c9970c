import { useLayoutEffect, useState } from 'preact/hooks';

/**
 * A value outside of the components, which they follow with `useStore`.
 * @template T
 */
export class Store extends EventTarget {
  /** @param {T} value */
  constructor(value) {
    super();
    this.value = value;
  }

  /** @param {T} value */
  set(value) {
    this.value = value;
    this.dispatchEvent(new Event('change'));
  }
}

/**
 * @template T
 * @param {Store<T>} store
 */
export function useStore(store) {
  const [, setSeen] = useState(store.value);
  useLayoutEffect(() => {
    const update = () => setSeen(store.value);
    update();
    store.addEventListener('change', update);
    return () => store.removeEventListener('change', update);
  }, [store]);
  return store.value;
}

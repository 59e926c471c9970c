import { useLayoutEffect, useRef, useState } from 'preact/hooks';

/** The size of the element that gets `ref`. It is zero until the element has been measured. */
export function useSize() {
  const ref = useRef(/** @type {HTMLDivElement | null} */ (null));
  const [size, setSize] = useState({ width: 0, height: 0 });
  useLayoutEffect(() => {
    const observer = new ResizeObserver(() =>
      setSize({ width: ref.current?.clientWidth ?? 0, height: ref.current?.clientHeight ?? 0 }),
    );
    if (ref.current) {
      observer.observe(ref.current);
    }
    return () => observer.disconnect();
  }, []);
  return { ref, ...size };
}

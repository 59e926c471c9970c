import { useMemo } from 'preact/hooks';
import { textButton } from '../components/controls.js';
import { button, fragment } from '../components/elements.js';
import { emptyState, notice, skeleton } from '../components/states.js';
import { FRAME_MAGIC, unframe } from '../data/compression.js';
import { PROTOBUF_MAGIC, isSecret, kindOf } from '../data/kubernetes.js';
import { t } from '../language/language.js';
import { useQuery } from '../state/query.js';
import { Store, useStore } from '../state/store.js';

/** The key of the Secret whose data the user has asked for. It is not in the address, so no link shows the data. */
export const shownSecret = new Store(/** @type {Bytes | null} */ (null));

const managedFieldsShown = new Store(false);

/**
 * Shows values, with the object in place of each that Kubernetes has compressed.
 * @param {Bytes[]} values
 * @param {(plain: Bytes[]) => Children} show
 */
export function useDecompressed(values, show) {
  const isFrame = (/** @type {Bytes} */ value) => value.startsWith(FRAME_MAGIC);
  const { data } = useQuery(
    () => Promise.all(values.map((value) => (isFrame(value) ? unframe(value) : value))),
    values,
  );
  const plain = values.some(isFrame) ? data : values;
  return fragment(
    plain?.includes(null) && notice('warning', t('This compressed object is damaged, or has an unknown algorithm.')),
    plain ? show(values.map((value, index) => plain[index] ?? value)) : skeleton(),
  );
}

/**
 * Whether one of the values is a Secret, and whether the page must still hide it.
 * @param {Bytes} key
 * @param {Bytes[]} values
 */
export function useSecret(key, values) {
  const hasSecret = useMemo(() => values.some((value) => isSecret(key, value)), [key, ...values]);
  return { hasSecret, isHidden: useStore(shownSecret) !== key && hasSecret };
}

/**
 * Stands in for the bytes of a Secret.
 * @param {Bytes} key
 */
export function hiddenSecret(key) {
  return emptyState(
    'lock',
    t('The data is hidden'),
    t('This is a Kubernetes Secret.'),
    textButton(t('Show the data'), () => shownSecret.set(key)),
  );
}

/**
 * @param {string} title
 * @param {boolean} isPressed
 * @param {() => void} onClick
 */
function toggle(title, isPressed, onClick) {
  return button({ type: 'button', class: 'chip', 'aria-pressed': isPressed, onClick }, title);
}

/**
 * Versions of a key as YAML. `yaml` is null unless each is a Kubernetes object or empty.
 * @param {Bytes} key
 * @param {Bytes[]} values
 */
export function useYaml(key, values) {
  const { hasSecret, isHidden } = useSecret(key, values);
  const showsManagedFields = useStore(managedFieldsShown);
  const isObject = useMemo(
    () => values.some(Boolean) && values.every((value) => !value || kindOf(value) !== null),
    values,
  );
  const { data, error } = useQuery(async () => (isObject ? import('../kubernetes/yaml.js') : undefined), [isObject]);
  const yaml = useMemo(
    () => data?.toYaml(values, { hidesData: isHidden, showsManagedFields }) ?? null,
    [data, isHidden, showsManagedFields, ...values],
  );
  const isUndecodable = data && !yaml && values.some((value) => value.startsWith(PROTOBUF_MAGIC));
  return {
    yaml,
    isHidden,
    isLoading: isObject && !data && !error,
    warning: error
      ? notice('warning', t('Could not load the schemas of Kubernetes. Reload the page to see YAML.'))
      : isUndecodable && notice('warning', t('This object is malformed, too deep or too large to show as YAML.')),
    managedFieldsToggle: toggle(t('Managed fields'), showsManagedFields, () =>
      managedFieldsShown.set(!showsManagedFields),
    ),
    secretToggle: hasSecret && toggle(t('Show secret data'), !isHidden, () => shownSecret.set(isHidden ? key : null)),
  };
}

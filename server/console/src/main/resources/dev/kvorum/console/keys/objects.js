import { useMemo } from 'preact/hooks';
import { textButton } from '../components/controls.js';
import { button } from '../components/elements.js';
import { emptyState, notice } from '../components/states.js';
import { PROTOBUF_MAGIC, isSecret, kindOf } from '../data/kubernetes.js';
import { useQuery } from '../state/query.js';
import { Store, useStore } from '../state/store.js';

/** The key of the Secret whose data the user has asked for. It is not in the address, so no link shows the data. */
export const shownSecret = new Store(/** @type {Bytes | null} */ (null));

const managedFieldsShown = new Store(false);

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
    'The data is hidden',
    'This is a Kubernetes Secret.',
    textButton('Show the data', () => shownSecret.set(key)),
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
      ? notice('warning', 'Could not load the schemas of Kubernetes. Reload the page to see YAML.')
      : isUndecodable && notice('warning', 'This object is malformed, too deep or too large to show as YAML.'),
    managedFieldsToggle: toggle('Managed fields', showsManagedFields, () =>
      managedFieldsShown.set(!showsManagedFields),
    ),
    secretToggle: hasSecret && toggle('Show secret data', !isHidden, () => shownSecret.set(isHidden ? key : null)),
  };
}

import { h } from 'preact';
import { MAX_BULK_KEYS } from '../client/reads.js';
import { writeAtomically } from '../client/writes.js';
import { FormDialog } from '../components/dialog.js';
import { li, p, ul } from '../components/elements.js';
import { keyText } from '../components/names.js';
import { whenLoaded } from '../components/states.js';
import { formatKeyCount } from '../data/format.js';
import { t } from '../language/language.js';
import { requireAtomic } from './atomic.js';
import { useSource } from './source.js';

/** @import { Source } from './source.js' */

/**
 * Deletes keys in one transaction.
 * @param {{ source: Source, onDone: () => void }} props
 */
export function DeleteDialog({ source, onDone }) {
  const query = useSource(source, MAX_BULK_KEYS);
  const writes = (query.data ?? []).map(([key, { revision }]) => ({ key, revision, value: null }));
  const count = formatKeyCount(writes.length);
  return h(
    FormDialog,
    {
      title: t('Delete {0}?', count),
      action: t('Delete {0}', count),
      destroys: true,
      disabled: writes.length === 0,
      done: t('Deleted {0}', count),
      onSubmit: () => requireAtomic(writeAtomically(writes)).then(onDone),
    },
    whenLoaded(query, () =>
      ul(
        'callout',
        writes.map(({ key }) => li('clip', keyText(key))),
      ),
    ),
    p('muted', t('Until the next compaction, the history of the prefix can undo this.')),
  );
}

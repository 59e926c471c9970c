import { h } from 'preact';
import { useState } from 'preact/hooks';
import { ABSENT } from '../client/kv.js';
import { MAX_BULK_BYTES, MAX_BULK_KEYS, readEntries } from '../client/reads.js';
import { shrinkingFirst } from '../client/writes.js';
import { FormDialog } from '../components/dialog.js';
import { p } from '../components/elements.js';
import { textField } from '../components/form.js';
import { notice, skeleton } from '../components/states.js';
import { parseKey, shortKey } from '../data/bytes.js';
import { formatCount, formatKeyCount } from '../data/format.js';
import { singleKey } from '../data/ranges.js';
import { PlanView, carryOut } from '../history/plan-view.js';
import { t } from '../language/language.js';
import { useAccess } from '../state/access.js';
import { useQuery } from '../state/query.js';
import { parseExport } from './export-format.js';

/** @import { Plan } from '../history/revert-plan.js' */

/**
 * Checks the whole file, and compares it with the stored keys. As in `etcdctl import`, nothing is deleted.
 * @param {File} file
 * @param {Bytes} prefix
 * @param {(key: Bytes) => boolean} mayWrite
 * @returns {Promise<Plan & { unchanged: number }>}
 */
async function planImport(file, prefix, mayWrite) {
  const entries = file.size > MAX_BULK_BYTES ? null : parseExport(new Uint8Array(await file.arrayBuffer()), prefix);
  if (!entries || entries.size > MAX_BULK_KEYS) {
    throw new Error(t('The file is too large for the console. Use “etcdctl import”.'));
  }
  const forbidden = [...entries.keys()].find((key) => !mayWrite(key));
  if (forbidden) {
    throw new Error(t('Your roles do not let you read and write {0}.', shortKey(forbidden)));
  }
  const stored = await readEntries([...entries.keys()]);
  const writes = [...entries].flatMap(([key, value]) => {
    const entry = stored.get(key);
    if (entry?.lease && entry.value !== value) {
      throw new Error(t('{0} has a lease and another value. Remove it from the file, or delete it.', shortKey(key)));
    }
    return entry?.value === value
      ? []
      : { key, value, revision: entry?.revision ?? ABSENT, current: entry?.value ?? null };
  });
  return { writes: shrinkingFirst(writes), skips: [], unchanged: entries.size - writes.length };
}

export function ImportDialog() {
  const { canEdit } = useAccess();
  const [file, setFile] = useState(/** @type {File | undefined} */ (undefined));
  const [prefix, setPrefix] = useState('');
  const { data: plan, error } = useQuery(
    async () => file && planImport(file, parseKey(prefix), (key) => canEdit(singleKey(key))),
    [file, prefix],
  );
  const count = error ? 0 : (plan?.writes.length ?? 0);
  return h(
    FormDialog,
    {
      title: t('Import'),
      action: t('Import {0}', formatKeyCount(count)),
      disabled: count === 0,
      onSubmit: () => plan && carryOut(plan),
    },
    textField(t('File of etcdctl export'), {
      type: 'file',
      onChange: (event) => setFile(event.currentTarget.files?.[0]),
    }),
    textField(t('Put this before each key (optional)'), {
      class: 'key',
      required: false,
      onChange: (event) => setPrefix(event.currentTarget.value),
    }),
    error
      ? notice('critical', error.message)
      : file &&
          (plan
            ? [h(PlanView, { plan }), p('muted', t('Unchanged keys: {0}', formatCount(plan.unchanged)))]
            : skeleton()),
  );
}

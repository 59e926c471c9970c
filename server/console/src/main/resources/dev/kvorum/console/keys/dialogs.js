import { h } from 'preact';
import { useState } from 'preact/hooks';
import { call } from '../client/gateway.js';
import { ABSENT, deleteIfNoneCreated, readEntry } from '../client/kv.js';
import { writeIfUnchanged } from '../client/writes.js';
import { FormDialog, ask } from '../components/dialog.js';
import { div, fragment, p } from '../components/elements.js';
import { checkbox, textField } from '../components/form.js';
import { keyText } from '../components/names.js';
import { notice, whenLoaded } from '../components/states.js';
import { escapeKey, parseKey } from '../data/bytes.js';
import { amount, formatKeyCount } from '../data/format.js';
import { prefixRange, singleKey, toInterval } from '../data/ranges.js';
import { drafts, newDraft, setDraft } from '../editor/drafts.js';
import { rich, t } from '../language/language.js';
import { useAccess } from '../state/access.js';
import { useQuery } from '../state/query.js';
import { navigate, pageUrl } from '../state/route.js';
import { DiffView } from './diff-view.js';

/** @import { FormValues } from '../components/form.js' */

/** etcd's limit. */
const MAX_TTL_SECONDS = 9e9;

/** From this many keys on, the user has to type a word to confirm. */
const MANY_KEYS = 100;

/**
 * @param {Bytes} key
 * @param {Bytes | null} value
 * @param {Entry | null} seen
 */
async function replaceSeen(key, value, seen) {
  if (!(await writeIfUnchanged(key, value, seen?.revision ?? ABSENT))) {
    throw new Error(t('Another client has just changed this key, so nothing was done. Cancel to see the new value.'));
  }
}

/**
 * @param {Bytes} key
 * @param {Entry} entry
 */
export function confirmDeleteKey(key, entry) {
  ask(
    {
      title: t('Delete 1 key?'),
      action: t('Delete 1 key'),
      destroys: true,
      done: t('Deleted 1 key'),
      onSubmit: () => replaceSeen(key, null, entry),
    },
    p('callout', keyText(key)),
    p('muted', t('You can restore it from its history until the next compaction.')),
  );
}

/**
 * @param {Bytes} key
 * @param {Entry | null} current
 * @param {Entry} target
 */
export function confirmRevert(key, current, target) {
  ask(
    {
      title: t('Revert 1 key to revision {0}?', target.revision),
      action: t('Revert'),
      done: t('Reverted'),
      onSubmit: () => replaceSeen(key, target.value, current),
    },
    p('', rich('This writes the old value as a new version of {0}.', keyText(key))),
    div('card', h(DiffView, { name: key, before: current?.value ?? '', after: target.value })),
    target.lease !== current?.lease &&
      notice(
        'warning',
        current?.lease
          ? t('The key keeps its current lease.')
          : t('That version had a lease. The key will have none, so it will not expire.'),
      ),
  );
}

/** @param {{ prefix: Bytes }} props */
export function DeletePrefixDialog({ prefix }) {
  const interval = toInterval(prefixRange(prefix));
  const query = useQuery(() => call('kv/range', { ...interval, count_only: true, serializable: true }), []);
  const count = amount(query.data?.count);
  const [isGrowing, setGrowing] = useState(false);
  const [includesNew, setIncludesNew] = useState(false);
  const keys = !query.data
    ? t('the keys')
    : includesNew
      ? t('{0} or more', formatKeyCount(count))
      : formatKeyCount(count);

  async function onSubmit() {
    if (includesNew) {
      await call('kv/deleterange', interval);
    } else if (!(await deleteIfNoneCreated(interval, query.data?.header.revision ?? ABSENT))) {
      setGrowing(true);
      throw new Error(t('Keys were added after the count, so nothing was deleted. Check the new count.'));
    }
  }

  return h(
    FormDialog,
    {
      title: t('Delete {0}?', keys),
      action: t('Delete {0}', keys),
      destroys: true,
      disabled: count === 0,
      done: t('Deleted the prefix'),
      onSubmit,
    },
    whenLoaded(query, () =>
      fragment(
        p('', t('This deletes every key that starts with:')),
        p('callout', keyText(prefix)),
        p('muted', t('Until the next compaction, the history of the prefix can undo this.')),
        count >= MANY_KEYS && textField(t('Type “delete” to confirm'), { pattern: 'delete' }),
        isGrowing && checkbox(t('Also delete keys that are added in the meantime'), includesNew, setIncludesNew),
      ),
    ),
  );
}

/** @param {{ folder: Bytes }} props */
export function NewKeyDialog({ folder }) {
  const { canEdit } = useAccess();
  const [text, setText] = useState(escapeKey(folder));

  /** @param {FormValues} values */
  async function onSubmit(values) {
    const key = parseKey(text);
    if (!canEdit(singleKey(key))) {
      throw new Error(t('Your roles do not let you read and write this key.'));
    }
    if (await readEntry(key)) {
      throw new Error(t('This key already exists.'));
    }
    setDraft(key, { ...(drafts.value.get(key) ?? newDraft(null)), ttl: Number(values('ttl')) || undefined });
    navigate(pageUrl('keys', { key }));
  }

  return h(
    FormDialog,
    { title: t('New key'), action: t('Continue'), onSubmit },
    textField(t('Key'), { class: 'key', value: text, onInput: (event) => setText(event.currentTarget.value) }),
    p('muted small', t('Write any byte as \\xNN, and a backslash as \\\\. You enter the value in the next step.')),
    textField(t('TTL in seconds (optional)'), {
      name: 'ttl',
      type: 'number',
      min: 1,
      max: MAX_TTL_SECONDS,
      required: false,
    }),
  );
}

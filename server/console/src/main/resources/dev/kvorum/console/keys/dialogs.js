import { h } from 'preact';
import { useState } from 'preact/hooks';
import { call } from '../client/gateway.js';
import { ABSENT, deleteIfNoneCreated, readEntry, writeIfUnchanged } from '../client/kv.js';
import { FormDialog, ask } from '../components/dialog.js';
import { code, div, fragment, p } from '../components/elements.js';
import { checkbox, textField } from '../components/form.js';
import { keyText } from '../components/names.js';
import { notice, whenLoaded } from '../components/states.js';
import { escapeKey, parseKey } from '../data/bytes.js';
import { amount, plural } from '../data/format.js';
import { prefixRange, singleKey, toInterval } from '../data/ranges.js';
import { useAccess } from '../state/access.js';
import { useQuery } from '../state/query.js';
import { navigate, pageUrl } from '../state/route.js';
import { DiffView } from './diff-view.js';
import { drafts, newDraft, setDraft } from './drafts.js';

/** From this many keys on, the user has to type a word to confirm. */
const MANY_KEYS = 100;

/**
 * @param {Bytes} key
 * @param {Bytes | null} value
 * @param {Entry | null} seen
 */
async function replaceSeen(key, value, seen) {
  if (!(await writeIfUnchanged(key, value, seen?.revision ?? ABSENT))) {
    throw new Error('Another client has just changed this key, so nothing was done. Cancel to see the new value.');
  }
}

/**
 * @param {Bytes} key
 * @param {Entry} entry
 */
export function confirmDeleteKey(key, entry) {
  ask(
    {
      title: 'Delete 1 key?',
      action: 'Delete 1 key',
      destroys: true,
      done: 'Deleted 1 key',
      onSubmit: () => replaceSeen(key, null, entry),
    },
    p('callout', keyText(key)),
    p('muted', 'You can restore it from its history until the next compaction.'),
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
      title: `Revert 1 key to revision ${target.revision}?`,
      action: 'Revert',
      done: 'Reverted',
      onSubmit: () => replaceSeen(key, target.value, current),
    },
    p('', 'This writes the old value as a new version of ', keyText(key), '.'),
    div('card', h(DiffView, { name: key, before: current?.value ?? '', after: target.value })),
    target.lease !== current?.lease &&
      notice(
        'warning',
        current?.lease
          ? 'The key keeps its current lease.'
          : 'That version had a lease. The key will have none, so it will not expire.',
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
  const keys = query.data ? plural(count, 'key') + (includesNew ? ' or more' : '') : 'the keys';

  async function onSubmit() {
    if (includesNew) {
      await call('kv/deleterange', interval);
    } else if (!(await deleteIfNoneCreated(interval, query.data?.header.revision ?? ABSENT))) {
      setGrowing(true);
      throw new Error('Keys were added after the count, so nothing was deleted. Check the new count.');
    }
  }

  return h(
    FormDialog,
    {
      title: `Delete ${keys}?`,
      action: `Delete ${keys}`,
      destroys: true,
      disabled: count === 0,
      done: 'Deleted the prefix',
      onSubmit,
    },
    whenLoaded(query, () =>
      fragment(
        p('', 'This deletes every key that starts with:'),
        p('callout', keyText(prefix)),
        p('muted', 'Until the next compaction, ', code('', 'etcdctl revert'), ' can restore them.'),
        count >= MANY_KEYS && textField('Type “delete” to confirm', { pattern: 'delete' }),
        isGrowing && checkbox('Also delete keys that are added in the meantime', includesNew, setIncludesNew),
      ),
    ),
  );
}

/** @param {{ folder: Bytes }} props */
export function NewKeyDialog({ folder }) {
  const { canEdit } = useAccess();
  const [text, setText] = useState(escapeKey(folder));

  async function onSubmit() {
    const key = parseKey(text);
    if (!canEdit(singleKey(key))) {
      throw new Error('Your roles do not let you read and write this key.');
    }
    if (await readEntry(key)) {
      throw new Error('This key already exists.');
    }
    setDraft(key, drafts.value.get(key) ?? newDraft(null));
    navigate(pageUrl('keys', { key }));
  }

  return h(
    FormDialog,
    { title: 'New key', action: 'Continue', onSubmit },
    textField('Key', { class: 'key', value: text, onInput: (event) => setText(event.currentTarget.value) }),
    p('muted small', 'Write any byte as \\xNN, and a backslash as \\\\. You enter the value in the next step.'),
  );
}

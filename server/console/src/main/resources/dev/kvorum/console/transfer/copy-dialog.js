import { h } from 'preact';
import { useState } from 'preact/hooks';
import { ABSENT } from '../client/kv.js';
import { MAX_BULK_KEYS, readEntries } from '../client/reads.js';
import { writeAtomically } from '../client/writes.js';
import { textButton } from '../components/controls.js';
import { FormDialog, openDialog } from '../components/dialog.js';
import { li, p, ul } from '../components/elements.js';
import { checkbox, textField } from '../components/form.js';
import { keyText } from '../components/names.js';
import { notice, whenLoaded } from '../components/states.js';
import { escapeKey, parseKey, shortKey } from '../data/bytes.js';
import { formatCount, formatKeyCount } from '../data/format.js';
import { singleKey } from '../data/ranges.js';
import { t } from '../language/language.js';
import { useAccess } from '../state/access.js';
import { requireAtomic, tooMuchText } from './atomic.js';
import { useSource } from './source.js';

/** @import { Source } from './source.js' */

const SHOWN_KEYS = 5;

/**
 * Copies or moves keys in one transaction. The new keys keep the leases of the old ones.
 * @param {{ source: Source, from: Bytes, moves: boolean, onDone: (to: Bytes) => void }} props `from` begins each key,
 *   and is replaced
 */
function CopyDialog({ source, from, moves, onDone }) {
  const { canEdit } = useAccess();
  const query = useSource(source, MAX_BULK_KEYS);
  const [text, setText] = useState(escapeKey(from));
  // The existing keys that the user has agreed to overwrite, or is being asked about.
  const [existing, setExisting] = useState(/** @type {Map<Bytes, Entry>} */ (new Map()));
  const [overwrites, setOverwrites] = useState(false);
  const entries = query.data ?? [];
  const to = parseKey(text);
  const targetOf = (/** @type {Bytes} */ key) => to + key.slice(from.length);

  /** @param {Bytes[]} targets */
  function check(targets) {
    const sources = new Set(entries.map(([key]) => key));
    if (targets.some((key) => !key || sources.has(key))) {
      throw new Error(t('Each new key must have a name, and must differ from all old keys.'));
    }
    const forbidden = [...targets, ...(moves ? sources : [])].find((key) => !canEdit(singleKey(key)));
    if (forbidden) {
      throw new Error(t('Your roles do not let you read and write {0}.', shortKey(forbidden)));
    }
  }

  async function onSubmit() {
    const targets = entries.map(([key]) => targetOf(key));
    check(targets);
    const found = await readEntries(targets);
    if ([...found].some(([key, { revision }]) => !overwrites || existing.get(key)?.revision !== revision)) {
      setExisting(found);
      setOverwrites(false);
      throw new Error(
        t('Some of the new keys exist, such as {0}, so nothing was done.', shortKey([...found.keys()][0] ?? '')),
      );
    }
    const puts = entries.map(([key, { value, lease }]) => ({
      key: targetOf(key),
      revision: found.get(targetOf(key))?.revision ?? ABSENT,
      value,
      lease,
    }));
    const olds = entries.map(([key, { revision }]) => ({ key, revision, value: null }));
    await requireAtomic(moves ? writeAtomically([...puts, ...olds]) : writeAtomically(puts, olds));
    onDone(to);
  }

  const count = formatKeyCount(entries.length);
  const preview = () =>
    ul(
      'callout',
      entries.slice(0, SHOWN_KEYS).map(([key]) => li('', keyText(key), ' → ', keyText(targetOf(key)))),
      entries.length > SHOWN_KEYS && li('muted', t('and {0} more', formatCount(entries.length - SHOWN_KEYS))),
    );
  return h(
    FormDialog,
    {
      title: moves ? t('Move') : t('Copy'),
      action: moves ? t('Move {0}', count) : t('Copy {0}', count),
      done: moves ? t('Moved {0}', count) : t('Copied {0}', count),
      disabled: entries.length === 0,
      onSubmit,
    },
    textField(source.keys?.length === 1 && source.keys[0] === from ? t('New key') : t('New prefix'), {
      class: 'key',
      value: text,
      onInput: (event) => setText(event.currentTarget.value),
    }),
    whenLoaded(query, (loaded) => (loaded ? preview() : notice('warning', tooMuchText()))),
    p('muted small', t('One transaction writes all keys or none. The new keys keep the leases of the old ones.')),
    existing.size > 0 && checkbox(t('Overwrite {0}', formatKeyCount(existing.size)), overwrites, setOverwrites),
  );
}

/**
 * @param {Source} source
 * @param {Bytes} from
 * @param {(to: Bytes) => void} onDone
 * @param {boolean} mayMove
 */
export function copyButtons(source, from, onDone, mayMove) {
  const open = (/** @type {boolean} */ moves) => openDialog(h(CopyDialog, { source, from, moves, onDone }));
  return [textButton(t('Copy to…'), () => open(false)), mayMove && textButton(t('Move to…'), () => open(true))];
}

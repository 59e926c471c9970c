import { h } from 'preact';
import { useLayoutEffect, useRef, useState } from 'preact/hooks';
import { ABSENT, readEntry, writeIfUnchanged } from '../client/kv.js';
import { textButton } from '../components/controls.js';
import { ask } from '../components/dialog.js';
import { button, div, form, p, span, strong } from '../components/elements.js';
import { submitHandler } from '../components/form.js';
import { notice } from '../components/states.js';
import { showToast } from '../components/toast.js';
import { asText } from '../data/bytes.js';
import { PROTOBUF_MAGIC } from '../data/kubernetes.js';
import { refreshAll, useAction } from '../state/query.js';
import { DiffView } from './diff-view.js';
import { dropIfUnmodified, isModified, setDraft } from './drafts.js';
import { hiddenSecret, useSecret } from './objects.js';
import { ValueInput, requireBytes } from './value-input.js';

/** @import { Draft } from './drafts.js' */

/** @param {{ name: Bytes, draft: Draft, current: Entry | null, onClose: () => void }} props */
export function Editor({ name, draft, current, onClose }) {
  const { start, isBusy, error } = useAction();
  // The version that the conflict shows. Overwriting replaces this version only, and never a later one.
  const [conflict, setConflict] = useState(/** @type {{ theirs: Entry | null } | null} */ (null));
  const { isHidden } = useSecret(name, [draft.base?.value ?? '']);

  useLayoutEffect(() => () => dropIfUnmodified(name), []);

  /** @param {Entry | null} expected */
  async function save(expected) {
    const value = requireBytes(draft);
    if (expected?.value.startsWith(PROTOBUF_MAGIC) && asText(value) !== null) {
      throw new Error('Text cannot replace an object that Kubernetes has stored as protobuf. Change it with kubectl.');
    }
    if (await writeIfUnchanged(name, value, expected?.revision ?? ABSENT)) {
      showToast('Saved');
      onClose();
    } else {
      setConflict({ theirs: await readEntry(name) });
    }
    refreshAll();
  }

  function cancel() {
    if (isModified(draft)) {
      ask(
        { title: 'Discard your changes?', action: 'Discard', destroys: true, onSubmit: onClose },
        p('', 'The key stays as it is.'),
      );
    } else {
      onClose();
    }
  }

  /** @param {KeyboardEvent} event */
  function onKeyDown(event) {
    if (event.key === 'Enter' && (event.ctrlKey || event.metaKey)) {
      start(() => save(draft.base));
    }
  }

  const isOutdated = current?.revision !== draft.base?.revision && !isBusy;
  return form(
    { class: 'stack', onKeyDown, onSubmit: submitHandler(() => start(() => save(draft.base))) },
    conflict
      ? h(Conflict, {
          name,
          base: draft.base,
          theirs: conflict.theirs,
          onOverwrite: () => start(() => save(conflict.theirs)),
          onDiscard: onClose,
        })
      : isOutdated && notice('warning', 'Another client has changed this key. “Save” will show you that change first.'),
    isHidden
      ? div('card', hiddenSecret(name))
      : h(ValueInput, { draft, onChange: (content) => setDraft(name, { ...draft, ...content }) }),
    error && notice('critical', error.message),
    !conflict &&
      div(
        'row',
        span('grow muted small', draft.base?.lease && 'The key keeps its lease. ', 'Ctrl+Enter saves.'),
        textButton('Cancel', cancel),
        button({ class: 'button primary', 'aria-busy': isBusy }, 'Save'),
      ),
  );
}

/**
 * @param {{ name: Bytes, base: Entry | null, theirs: Entry | null, onOverwrite: () => void,
 *   onDiscard: () => void }} props
 */
function Conflict({ name, base, theirs, onOverwrite, onDiscard }) {
  const ref = useRef(/** @type {HTMLDivElement | null} */ (null));
  useLayoutEffect(() => ref.current?.focus(), [theirs]);
  const change = theirs
    ? `Another client has ${base ? 'changed' : 'created'} this key at revision ${theirs.revision}, as shown here. ` +
      'You can merge that into your version below.'
    : 'The key has been deleted. Overwriting creates it again, without a lease.';
  return div(
    { ref, class: 'conflict card', tabIndex: -1 },
    notice('warning', strong('', 'Not saved. '), change),
    theirs && h(DiffView, { name, before: base?.value ?? '', after: theirs.value }),
    div(
      'pager end',
      textButton('Discard my changes', onDiscard),
      textButton('Overwrite with my version', onOverwrite, { kind: 'danger' }),
    ),
  );
}

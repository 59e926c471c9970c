import { h } from 'preact';
import { useLayoutEffect, useMemo, useRef, useState } from 'preact/hooks';
import { ABSENT, readEntry } from '../client/kv.js';
import { createWithTtl, writeIfUnchanged } from '../client/writes.js';
import { textButton } from '../components/controls.js';
import { ask, closeDialog, currentDialog } from '../components/dialog.js';
import { button, div, form, p, span, strong } from '../components/elements.js';
import { submitHandler } from '../components/form.js';
import { keyText } from '../components/names.js';
import { notice } from '../components/states.js';
import { showToast } from '../components/toast.js';
import { FRAME_MAGIC } from '../data/compression.js';
import { formatSeconds } from '../data/format.js';
import { PROTOBUF_MAGIC } from '../data/kubernetes.js';
import { DiffView } from '../keys/diff-view.js';
import { hiddenSecret, useDecompressed, useSecret } from '../keys/objects.js';
import { t } from '../language/language.js';
import { useAction } from '../state/query.js';
import { useStore } from '../state/store.js';
import { isText, requireBytes, toContent } from './content.js';
import { dropIfUnmodified, isModified, setDraft } from './drafts.js';
import { findNewProblem, guessFormat } from './formats.js';
import { ValueInput } from './value-input.js';

/** @import { Draft } from './drafts.js' */

/** @typedef {{ name: Bytes, draft: Draft, current: Entry | null, onClose: () => void }} EditorProps */

/** @param {EditorProps} props */
export function Editor(props) {
  return useDecompressed([props.draft.base?.value ?? ''], ([plain = '']) => h(EditorForm, { ...props, plain }));
}

/** @param {EditorProps & { plain: Bytes }} props `plain` is the old value without Kubernetes' compression */
function EditorForm({ name, draft, current, onClose, plain }) {
  const { start, isBusy, error } = useAction();
  // The version that the conflict shows. Overwriting replaces this version only, and never a later one.
  const [conflict, setConflict] = useState(/** @type {{ theirs: Entry | null } | null} */ (null));
  const { isHidden } = useSecret(name, [plain]);
  const hasDialog = Boolean(useStore(currentDialog));
  const baseText = useMemo(() => {
    const content = toContent(draft.base?.value ?? '');
    return isText(content) ? content.text : '';
  }, [draft.base]);
  const format = isText(draft) ? (draft.format ?? guessFormat(name, baseText || draft.text)) : 'text';

  useLayoutEffect(() => () => dropIfUnmodified(name), []);

  /**
   * @param {Entry | null} expected
   * @param {Bytes} value
   */
  async function write(expected, value) {
    const isWritten =
      draft.ttl && !expected
        ? await createWithTtl(name, value, draft.ttl)
        : await writeIfUnchanged(name, value, expected?.revision ?? ABSENT);
    if (isWritten) {
      showToast(t('Saved'));
      closeDialog();
      onClose();
    } else {
      const theirs = await readEntry(name);
      closeDialog();
      setConflict({ theirs });
    }
  }

  /**
   * Shows the difference, and saves when the user confirms it.
   * @param {Entry | null} expected
   */
  async function save(expected) {
    const value = requireBytes(draft);
    const before = expected?.value ?? '';
    if ([PROTOBUF_MAGIC, FRAME_MAGIC].some((magic) => before.startsWith(magic)) && isText(draft)) {
      throw new Error(
        t('Text cannot replace an object that Kubernetes has stored as protobuf. Change it with kubectl.'),
      );
    }
    const problem = await findNewProblem(format, baseText, draft.text);
    ask(
      {
        title: problem ? t('Save in spite of this problem?') : t('Save these changes?'),
        action: problem ? t('Save anyway') : t('Save'),
        destroys: Boolean(problem),
        focusesAction: !problem,
        onSubmit: () => write(expected, value),
      },
      problem && notice('critical', problem.message),
      div('card', div('toolbar', span('clip', keyText(name))), h(DiffView, { name, before, after: value })),
    );
  }

  function cancel() {
    if (isModified(draft)) {
      ask(
        { title: t('Discard your changes?'), action: t('Discard'), destroys: true, onSubmit: onClose },
        p('', t('The key stays as it is.')),
      );
    } else {
      onClose();
    }
  }

  /** @param {KeyboardEvent} event */
  function onKeyDown(event) {
    if (event.key === 'Enter' && (event.ctrlKey || event.metaKey)) {
      event.preventDefault();
      start(() => save(draft.base));
    }
  }

  const leaseNote = draft.base?.lease
    ? t('The key keeps its lease.')
    : draft.ttl && t('The key expires {0} after it is saved.', formatSeconds(draft.ttl));
  const isOutdated = current?.revision !== draft.base?.revision && !hasDialog;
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
      : isOutdated &&
          notice('warning', t('Another client has changed this key. “Save” will show you that change first.')),
    isHidden
      ? div('card', hiddenSecret(name))
      : h(ValueInput, { draft, format, onChange: (changes) => setDraft(name, { ...draft, ...changes }) }),
    error && notice('critical', error.message),
    !conflict &&
      div(
        'row',
        span('grow muted small', leaseNote, ' ', t('Ctrl+Enter saves.')),
        textButton(t('Cancel'), cancel),
        button({ class: 'button primary', 'aria-busy': isBusy }, t('Save')),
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
    ? t(
        'Another client has written this key at revision {0}, as shown here. You can merge that into your version below.',
        theirs.revision,
      )
    : t('The key has been deleted. Overwriting creates it again, without a lease.');
  return div(
    { ref, class: 'conflict card', tabIndex: -1 },
    notice('warning', strong('', t('Not saved.'), ' '), change),
    theirs && h(DiffView, { name, before: base?.value ?? '', after: theirs.value }),
    div(
      'pager end',
      textButton(t('Discard my changes'), onDiscard),
      textButton(t('Overwrite with my version'), onOverwrite, { kind: 'danger' }),
    ),
  );
}

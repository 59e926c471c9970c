import { h } from 'preact';
import { useLayoutEffect, useRef } from 'preact/hooks';
import { t } from '../language/language.js';
import { refreshAll, useAction } from '../state/query.js';
import { route } from '../state/route.js';
import { Store } from '../state/store.js';
import { textButton } from './controls.js';
import { button, dialog, div, form, h2 } from './elements.js';
import { submitHandler } from './form.js';
import { notice } from './states.js';
import { showToast } from './toast.js';

/** @import { FormValues } from './form.js' */

export const currentDialog = new Store(/** @type {Children} */ (null));

/** @param {Children} content a `FormDialog`, or a component that renders one */
export function openDialog(content) {
  currentDialog.set(content);
}

export function closeDialog() {
  document.querySelector('dialog')?.close(); // at once, so that the caller can move the focus
  currentDialog.set(null);
}

route.addEventListener('change', closeDialog);

/**
 * @typedef {object} DialogProps
 * @property {string} title
 * @property {string} action the label of the submit button
 * @property {(values: FormValues) => unknown} [onSubmit] if it fails, the dialog stays open and shows the error. A
 *   dialog without it only informs.
 * @property {string} [done] the message after a success
 * @property {boolean} [destroys]
 * @property {boolean} [disabled]
 * @property {boolean} [focusesAction] whether Enter confirms at once
 * @property {Children} [children]
 */

/**
 * The focus starts in the first field or on "Cancel", and returns to where it was.
 * @param {DialogProps} props
 */
export function FormDialog({ title, action, onSubmit, done, destroys, disabled = false, focusesAction, children }) {
  const ref = useRef(/** @type {HTMLDialogElement | null} */ (null));
  const { start, isBusy, error } = useAction();
  useLayoutEffect(() => {
    ref.current?.showModal();
  }, []);

  /** @param {FormValues} values */
  async function submit(values) {
    const opened = currentDialog.value;
    try {
      await onSubmit?.(values);
    } finally {
      refreshAll();
    }
    // The action may have opened another dialog, which replaces this one.
    if (currentDialog.value === opened) {
      ref.current?.close();
    }
    if (done) {
      showToast(done);
    }
  }

  /** @param {Event} event */
  function onCancel(event) {
    // A request that has been sent cannot be taken back.
    if (isBusy) {
      event.preventDefault();
    }
  }

  return dialog(
    { ref, 'aria-labelledby': 'dialog-title', onClose: closeDialog, onCancel },
    form(
      { class: 'stack', onSubmit: submitHandler((values) => start(() => submit(values))) },
      h2({ id: 'dialog-title' }, title),
      children,
      div(
        'row wrap end dialog-actions',
        error && notice('critical', error.message),
        onSubmit && textButton(t('Cancel'), () => ref.current?.close(), { disabled: isBusy }),
        button(
          {
            class: `button ${destroys ? 'danger' : 'primary'}`,
            disabled,
            autofocus: focusesAction,
            'aria-busy': isBusy,
          },
          action,
        ),
      ),
    ),
  );
}

/**
 * @param {DialogProps} props
 * @param {Children[]} content
 */
export function ask(props, ...content) {
  openDialog(h(FormDialog, props, ...content));
}

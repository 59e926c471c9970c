import { useEffect, useLayoutEffect, useRef, useState } from 'preact/hooks';
import { button, div, form, input } from '../components/elements.js';
import { submitHandler } from '../components/form.js';
import { icon } from '../components/icon.js';
import { keyText } from '../components/names.js';
import { encodeUtf8, printable } from '../data/bytes.js';
import { rich, t } from '../language/language.js';
import { refreshAll } from '../state/query.js';
import { navigate, urlWith } from '../state/route.js';

/** @param {{ params: Params, folder: Bytes }} props */
export function SearchForm({ params, folder }) {
  const ref = useRef(/** @type {HTMLInputElement | null} */ (null));
  const [text, setText] = useState('');
  useLayoutEffect(() => setText(printable(params.q ?? '')), [params.q]);
  useEffect(() => {
    /** @param {KeyboardEvent} event */
    function focusOnSlash(event) {
      if (event.key === '/' && !document.activeElement?.closest('input, textarea, .code-editor, dialog')) {
        event.preventDefault();
        ref.current?.focus();
      }
    }
    document.addEventListener('keydown', focusOnSlash);
    return () => document.removeEventListener('keydown', focusOnSlash);
  }, []);

  /** @param {Params} changes */
  const search = (changes) => navigate(urlWith({ q: encodeUtf8(text), ...changes }));

  /** @param {string} typed */
  function onInput(typed) {
    setText(typed);
    if (!typed) {
      search({ q: '', under: '' });
    }
  }

  /**
   * @param {Children} title
   * @param {string} param
   */
  const toggle = (title, param, value = '1') =>
    button(
      {
        type: 'button',
        class: 'chip clip',
        'aria-pressed': Boolean(params[param]),
        onClick: () => search({ [param]: params[param] ? '' : value }),
      },
      title,
    );

  const scope = params.under ?? folder;
  const title = params.values ? t('Search values') : t('Search keys');
  return form(
    {
      class: 'search',
      role: 'search',
      onSubmit: submitHandler(() => (encodeUtf8(text) === params.q ? refreshAll() : search({}))),
    },
    div(
      'search-box',
      icon('search'),
      input({
        ref,
        type: 'search',
        placeholder: title,
        'aria-label': title,
        'aria-keyshortcuts': '/',
        spellcheck: false,
        value: text,
        onInput: (event) => onInput(event.currentTarget.value),
      }),
    ),
    div(
      'chips',
      toggle(t('Values'), 'values'),
      toggle(t('Regex'), 'regex'),
      toggle(t('Match case'), 'case'),
      (text || params.under) && scope && toggle(rich('Only in {0}', keyText(scope)), 'under', scope),
    ),
  );
}

import { t } from '../language/language.js';
import { iconButton } from './controls.js';
import { code, div } from './elements.js';
import { showToast } from './toast.js';

/** @param {string} text */
function copy(text) {
  const fill = (/** @type {ClipboardEvent} */ event) => {
    event.clipboardData?.setData('text/plain', text);
    event.preventDefault();
  };
  document.addEventListener('copy', fill);
  // navigator.clipboard does not exist on a page that is served over plain HTTP.
  showToast(document.execCommand('copy') ? t('Copied') : t('The browser does not allow copying'));
  document.removeEventListener('copy', fill);
}

/**
 * @param {string} title
 * @param {string} text
 */
export function copyButton(title, text) {
  return iconButton('copy', title, () => copy(text));
}

/** @param {string} command */
export function commandLine(command) {
  return div('command', code('grow', command), copyButton(t('Copy the command'), command));
}

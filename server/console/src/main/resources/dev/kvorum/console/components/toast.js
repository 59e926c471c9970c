import { Store, useStore } from '../state/store.js';
import { div } from './elements.js';

const VISIBLE_MILLIS = 4000;
const message = new Store('');
let timer = 0;

/** @param {string} text */
export function showToast(text) {
  message.set(text);
  clearTimeout(timer);
  timer = window.setTimeout(() => message.set(''), VISIBLE_MILLIS);
}

export function Toast() {
  const text = useStore(message);
  return div({ role: 'status' }, text && div('toast', text));
}

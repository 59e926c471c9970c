import { t } from '../language/language.js';
import { badge } from './layout.js';

/** @typedef {'CREATED' | 'UPDATED' | 'DELETED'} ChangeKind */

/** @type {Record<ChangeKind, [Tone, string]>} */
const LOOKS = {
  CREATED: ['good', t('Created')],
  UPDATED: ['accent', t('Updated')],
  DELETED: ['critical', t('Deleted')],
};

/** @param {ChangeKind} kind what has happened to a key */
export function changeBadge(kind) {
  return badge(...LOOKS[kind]);
}

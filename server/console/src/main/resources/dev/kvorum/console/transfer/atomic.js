import { isTooMuch } from '../client/writes.js';
import { t } from '../language/language.js';

/**
 * Explains the refusal of a transaction that cannot be divided.
 * @param {Promise<boolean>} writing
 */
export async function requireAtomic(writing) {
  const isWritten = await writing.catch((/** @type {unknown} */ thrown) => {
    throw isTooMuch(thrown) ? new Error(tooMuchText()) : thrown;
  });
  if (!isWritten) {
    throw new Error(t('Another client has just changed one of the keys, so nothing was done.'));
  }
}

export function tooMuchText() {
  return t(
    'These keys do not fit into one transaction, so nothing was done. Choose fewer, or raise --max-txn-ops and --max-request-bytes.',
  );
}

import { isSecret, isSecretKey } from '../data/kubernetes.js';
import { Store } from '../state/store.js';
import { contentBytes, toContent } from './content.js';

/** @import { Content } from './content.js' */
/** @import { Format } from './formats.js' */

/**
 * @typedef {object} DraftSettings
 * @property {Entry | null} base the version that the edit began with
 * @property {Format} [format] if the user has chosen one
 * @property {number} [ttl] the seconds of the lease that a new key gets
 */

/** @typedef {Content & DraftSettings} Draft */

/**
 * Values can be secret. So drafts are in the tab's storage only while the page is not loaded, and those of Kubernetes
 * Secrets never are.
 */
const DRAFTS_ITEM = `kvorum.drafts:${location.pathname}`;

/** @type {{ owner: string, drafts: [Bytes, Draft][] }} */
const stored = JSON.parse(sessionStorage.getItem(DRAFTS_ITEM) ?? 'null') ?? { owner: '', drafts: [] };
sessionStorage.removeItem(DRAFTS_ITEM);

/** The open edits by key. */
export const drafts = new Store(new Map(stored.drafts));
let owner = stored.owner;
let isReloading = false;

/** Returns whether it has stored all changes. */
function storeDrafts() {
  const modified = [...drafts.value].filter(([, draft]) => isModified(draft));
  const storable = modified.filter(([key, { base }]) => !isSecretKey(key) && !isSecret(key, base?.value ?? ''));
  try {
    sessionStorage.setItem(DRAFTS_ITEM, JSON.stringify({ owner, drafts: storable }));
    return storable.length === modified.length;
  } catch {
    return false; // the storage takes only a few megabytes
  }
}

window.addEventListener('pagehide', storeDrafts);
// A page cannot tell a reload from the closing of its tab, which loses the drafts.
window.addEventListener('beforeunload', (event) => {
  if (!isReloading && [...drafts.value.values()].some(isModified)) {
    event.preventDefault();
  }
});

/** The browser asks first only if a draft would be lost. */
export function reloadPage() {
  isReloading = storeDrafts();
  location.reload();
}

/**
 * Drafts survive a new sign-in of the same user only.
 * @param {string} user empty while authentication is off
 */
export function keepDraftsOf(user) {
  if (user && owner && owner !== user) {
    drafts.set(new Map());
  }
  owner = user;
}

/**
 * @param {Bytes} key
 * @param {Draft | null} draft
 */
export function setDraft(key, draft) {
  const all = new Map(drafts.value);
  if (draft) {
    all.set(key, draft);
  } else {
    all.delete(key);
  }
  drafts.set(all);
}

/** @param {Bytes} key */
export function dropIfUnmodified(key) {
  const draft = drafts.value.get(key);
  if (draft && !isModified(draft)) {
    setDraft(key, null);
  }
}

/**
 * @param {Entry | null} base
 * @returns {Draft}
 */
export function newDraft(base) {
  return { base, ...toContent(base?.value ?? '') };
}

/** @param {Draft} draft */
export function isModified(draft) {
  return contentBytes(draft) !== (draft.base?.value ?? '');
}

import { capitalize } from '../data/format.js';
import { t } from '../language/language.js';
import { Store } from '../state/store.js';

const TOKEN_ITEM = `kvorum.token:${location.pathname}`;
const TIMEOUT_MILLIS = 20_000;
const NEEDS_SIGN_IN = /invalid auth token|user name is empty|revision of auth store is old/;

/** @type {[RegExp, string][]} */
const EXPLANATIONS = [
  [NEEDS_SIGN_IN, t('Your session has expired. Sign in again.')],
  [/authentication failed/, t('The user name or the password is wrong.')],
  [/permission denied/, t('Your roles do not give you the permission for this.')],
  [/no leader/, t('The member has no leader. Try again when a majority of the cluster is running.')],
  [/timed out/, t('The request has timed out, possibly for lack of a leader. A change may still take effect.')],
  [/has been compacted/, t('A compaction has removed this revision.')],
  [/too large|larger than max/, t('The request is too large for the member. Its limit is --max-request-bytes.')],
  [
    /not supported for learner/,
    t('This member is a learner, which cannot do this. Open the console of a voting member.'),
  ],
  [/HTTP status 413/, t('The request is too large for the member or for a proxy in front of it.')],
  [/HTTP status 50[24]/, t('The proxy has no answer from the member. A change may still take effect.')],
  [/space exceeded/, t('The database has reached its quota. The overview shows how to free space.')],
];

/** What was asked for does not exist, so there is no use in asking again. */
export class NotFoundError extends Error {}

/** Why the member has asked for a sign-in since the last one, or empty. */
export const signInReason = new Store('');

/**
 * Whether the page says that there is no leader. A member accepts writes for one election timeout after it has lost the
 * leader, and they can time out with an unknown result. So the console sends no write in this state.
 */
export const leaderMissing = new Store(false);

/** @param {string} token empty to sign out */
export function setToken(token) {
  sessionStorage.setItem(TOKEN_ITEM, token);
}

export function hasToken() {
  return Boolean(sessionStorage.getItem(TOKEN_ITEM));
}

/**
 * An error that can be shown. Its `cause` is the message as the member gave it.
 * @param {string} message
 */
export function explain(message) {
  if (message.includes('lease not found')) {
    return new NotFoundError(t('The lease does not exist. It may have expired.'), { cause: message });
  }
  const known = EXPLANATIONS.find(([pattern]) => pattern.test(message));
  return new Error(known?.[1] ?? capitalize(message.replace(/^etcdserver: (mvcc: )?/, '')), { cause: message });
}

/** @param {unknown} thrown */
export function asError(thrown) {
  return thrown instanceof Error ? thrown : new Error(String(thrown));
}

/** @param {Response} response */
async function failureMessage(response) {
  const type = response.headers.get('Content-Type') ?? '';
  const status = t('The server has answered with HTTP status {0}.', response.status);
  if (type.startsWith('application/json')) {
    /** @type {unknown} */
    const failure = await response.json();
    // The error of a stream is wrapped.
    const { error, message } = /** @type {Api.Failure & { error?: Api.Failure }} */ (failure);
    return error?.message ?? message ?? status;
  }
  return type.startsWith('text/plain') ? response.text() : status;
}

/**
 * Returns a successful response, or throws an error whose message can be shown.
 * @param {string} path
 * @param {string} body
 * @param {AbortSignal} signal
 */
export async function post(path, body, signal) {
  const token = sessionStorage.getItem(TOKEN_ITEM);
  const headers = new Headers({ 'Content-Type': 'application/json' });
  if (token) {
    headers.set('Authorization', token);
  }
  if (/^(auth|lease|kv\/txn|kv\/deleterange)/.test(path)) {
    if (leaderMissing.value) {
      throw explain('no leader');
    }
    // Without a leader, these calls then fail at once.
    headers.set('Grpc-Metadata-Hasleader', 'true');
  }
  const response = await fetch(`api/${path}`, { method: 'POST', headers, body, signal }).catch(() => {
    throw new Error(t('The member does not answer. Check that it is running and that you can reach it.'));
  });
  if (response.ok) {
    return response;
  }
  const message = await failureMessage(response);
  if (NEEDS_SIGN_IN.test(message) && token === sessionStorage.getItem(TOKEN_ITEM)) {
    setToken('');
    signInReason.set(
      token ? t('Your session has expired.') : signInReason.value || t('Authentication has been turned on.'),
    );
  }
  throw explain(message);
}

/**
 * @template {keyof Api.Calls} Path
 * @param {Path} path
 * @param {Api.Calls[Path][0]} request
 */
export async function call(path, request) {
  const response = await post(path, JSON.stringify(request), AbortSignal.timeout(TIMEOUT_MILLIS));
  /** @type {unknown} */
  const message = await response.json();
  return /** @type {Api.Calls[Path][1] & Api.Header} */ (message);
}

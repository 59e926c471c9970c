import { h } from 'preact';
import { useLayoutEffect, useRef } from 'preact/hooks';
import { call } from '../client/gateway.js';
import { readEntry } from '../client/kv.js';
import { copyButton } from '../components/clipboard.js';
import { choiceLinks, textButton } from '../components/controls.js';
import { fragment, h2, header } from '../components/elements.js';
import { badge, facts } from '../components/layout.js';
import { keyText, leaseLink } from '../components/names.js';
import { emptyState, whenLoaded } from '../components/states.js';
import { revisionTime } from '../components/time.js';
import { asText, escapeKey } from '../data/bytes.js';
import { formatBytes } from '../data/format.js';
import { singleKey } from '../data/ranges.js';
import { drafts, newDraft, setDraft } from '../editor/drafts.js';
import { Editor } from '../editor/editor.js';
import { t } from '../language/language.js';
import { useAccess } from '../state/access.js';
import { useQuery } from '../state/query.js';
import { navigate, urlWith } from '../state/route.js';
import { useStore } from '../state/store.js';
import { copyButtons } from '../transfer/copy-dialog.js';
import { selectionUrl } from './address.js';
import { confirmDeleteKey } from './dialogs.js';
import { KeyHistory } from './history.js';
import { shownSecret } from './objects.js';
import { ValueView } from './value-view.js';

const TABS = { '': t('Value'), history: t('History') };

/** @typedef {{ latest?: Api.Version, entry: Entry | null }} KeyState */

/**
 * Reads the value only if the key has changed, so a poll is cheap for a value of any size.
 * @param {Bytes} key
 * @param {KeyState | undefined} known
 * @returns {Promise<KeyState>}
 */
async function loadKey(key, known) {
  const latest = (await call('inspect/versions', { key: btoa(key), limit: 1 })).versions?.[0];
  return { latest, entry: known && known.latest?.revision === latest?.revision ? known.entry : await readEntry(key) };
}

/** @param {{ name: Bytes, params: Params }} props */
export function KeyView(props) {
  return useAccess().canRead(singleKey(props.name))
    ? h(ReadableKey, props)
    : emptyState('lock', t('No permission'), t('Your roles do not let you read this key.'));
}

/** @param {{ name: Bytes, params: Params }} props */
function ReadableKey({ name, params }) {
  const isEditable = useAccess().canEdit(singleKey(name));
  const draft = useStore(drafts).get(name);
  const heading = useRef(/** @type {HTMLHeadingElement | null} */ (null));
  /** @type {Query<KeyState>} */
  const query = useQuery((_, known) => loadKey(name, known), [], 1000);
  const isAbsent = query.data?.entry === null;
  useLayoutEffect(() => {
    // A deletion removes the button that had the focus.
    if (isAbsent && document.activeElement === document.body) {
      heading.current?.focus();
    }
  }, [isAbsent]);
  useLayoutEffect(() => () => shownSecret.set(null), []);

  /** @param {Entry | null} entry */
  function edit(entry) {
    setDraft(name, newDraft(entry));
    navigate(urlWith({ tab: '', rev: '' }));
  }

  function closeEditor() {
    setDraft(name, null);
    heading.current?.focus();
  }

  /** @param {KeyState} state */
  function content({ entry, latest }) {
    if (params.tab === 'history') {
      return h(KeyHistory, { name, current: entry, revision: params.rev, isEditable });
    }
    if (draft) {
      return h(Editor, { name, draft, current: entry, onClose: closeEditor });
    }
    if (entry) {
      return h(ValueView, { name, value: entry.value });
    }
    return emptyState(
      'file',
      t('This key does not exist'),
      latest && t('It was deleted at revision {0}. See its history for earlier values.', latest.revision),
      isEditable && textButton(t('Create it'), () => edit(null), { icon: 'plus' }),
    );
  }

  return whenLoaded(query, ({ entry, latest }) =>
    fragment(
      header(
        'detail-header',
        h2({ ref: heading, class: 'grow', tabIndex: -1 }, keyText(name, 400)),
        copyButton(t('Copy the key'), asText(name) ?? escapeKey(name)),
        !isEditable && badge('neutral', t('Read-only')),
        isEditable &&
          entry &&
          !draft && [
            textButton(t('Edit'), () => edit(entry), { icon: 'edit' }),
            copyButtons({ prefix: name, keys: [name] }, name, (key) => navigate(selectionUrl({ key })), true),
            textButton(t('Delete'), () => confirmDeleteKey(name, entry), { icon: 'trash' }),
          ],
      ),
      entry &&
        facts([
          [t('Modified'), revisionTime(latest?.time)],
          [t('Revision'), entry.revision],
          [t('Created at revision'), entry.created],
          [t('Version'), entry.version],
          [t('Size'), formatBytes(entry.value.length)],
          [t('Lease'), entry.lease ? leaseLink(entry.lease) : t('None')],
        ]),
      choiceLinks('tabs', t('Views of the key'), 'tab', TABS),
      content({ entry, latest }),
    ),
  );
}

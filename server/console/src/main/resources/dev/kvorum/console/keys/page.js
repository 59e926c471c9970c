import { h } from 'preact';
import { textButton } from '../components/controls.js';
import { openDialog } from '../components/dialog.js';
import { div, fragment } from '../components/elements.js';
import { pageHeader } from '../components/layout.js';
import { breadcrumbs, keyLink } from '../components/names.js';
import { notice } from '../components/states.js';
import { drafts } from '../editor/drafts.js';
import { t } from '../language/language.js';
import { useAccess } from '../state/access.js';
import { pageUrl } from '../state/route.js';
import { useStore } from '../state/store.js';
import { searchParams, selectionUrl } from './address.js';
import { NewKeyDialog } from './dialogs.js';
import { KeyView } from './key-view.js';
import { PrefixView } from './prefix-view.js';
import { SearchForm } from './search-form.js';
import { SearchResults } from './search-results.js';
import { KeyTree } from './tree.js';

/** @param {{ params: Params }} props */
export function KeysPage({ params }) {
  const { isRoot, writable } = useAccess();
  const { key, prefix = '' } = params;
  const folder = key ? key.slice(0, key.lastIndexOf('/') + 1) : prefix;
  const searchKey = pageUrl('keys', searchParams(params));
  const otherDrafts = [...useStore(drafts).keys()].filter((other) => other !== key);
  return fragment(
    pageHeader(
      t('Keys'),
      t('Browse, search and edit the keys that you may read.'),
      (isRoot || writable.length > 0) &&
        textButton(t('New key'), () => openDialog(h(NewKeyDialog, { folder })), { icon: 'plus', kind: 'primary' }),
    ),
    otherDrafts.length > 0 && notice('accent', div('row wrap', t('Unsaved changes:'), otherDrafts.map(keyLink))),
    div(
      'card browser',
      div(
        'browser-side',
        h(SearchForm, { params, folder }),
        params.q
          ? h(SearchResults, { key: searchKey, params })
          : h(KeyTree, { selection: { path: key || prefix, isPrefix: !key } }),
      ),
      div(
        'browser-detail',
        (key || prefix) && breadcrumbs(folder, (parent) => selectionUrl({ prefix: parent })),
        key ? h(KeyView, { key, name: key, params }) : h(PrefixView, { key: prefix, prefix, params }),
      ),
    ),
  );
}

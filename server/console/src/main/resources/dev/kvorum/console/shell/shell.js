import { h } from 'preact';
import { useLayoutEffect, useRef } from 'preact/hooks';
import { call, leaderMissing } from '../client/gateway.js';
import { currentDialog } from '../components/dialog.js';
import { div, fragment, main, strong } from '../components/elements.js';
import { pageHeader } from '../components/layout.js';
import { emptyState, notice } from '../components/states.js';
import { Toast } from '../components/toast.js';
import { keepDraftsOf } from '../editor/drafts.js';
import { t } from '../language/language.js';
import { useAccess } from '../state/access.js';
import { ReportContext } from '../state/cluster.js';
import { useQuery } from '../state/query.js';
import { route } from '../state/route.js';
import { useStore } from '../state/store.js';
import { PAGES } from './pages.js';
import { Sidebar } from './sidebar.js';

/** @param {{ onSignIn?: () => void, onSignOut?: () => void }} props */
export function Shell({ onSignIn, onSignOut }) {
  const { page, params } = useStore(route);
  const { user } = useAccess();
  const report = useQuery(() => call('inspect/report', {}), [], page === '' ? 2000 : 5000);
  const modal = useStore(currentDialog);
  const ref = useRef(/** @type {HTMLElement | null} */ (null));
  useLayoutEffect(() => keepDraftsOf(user), [user]);
  useLayoutEffect(() => {
    ref.current?.focus();
    ref.current?.scrollTo(0, 0);
  }, [page]);
  const lacksLeader = !report.error && report.data !== undefined && !report.data.leader_id;
  // An effect would be too late: the effects of the page run first, and start its calls.
  leaderMissing.set(lacksLeader);
  useLayoutEffect(() => () => leaderMissing.set(false), []);
  return h(
    ReportContext.Provider,
    { value: report },
    div(
      'shell',
      h(Sidebar, { page, onSignIn, onSignOut }),
      main(
        { ref, tabIndex: 0 },
        lacksLeader &&
          notice(
            'critical',
            strong('', t('This member has no leader.'), ' '),
            t('You see its own copy of the data, which may be out of date. Changes are not possible.'),
          ),
        h(CurrentPage, { key: page, path: page, params }),
      ),
    ),
    modal,
    h(Toast, null),
  );
}

/** @param {{ path: string, params: Params }} props */
function CurrentPage({ path, params }) {
  const { isRoot } = useAccess();
  const page = PAGES.find((candidate) => candidate.path === path);
  const title = page?.title ?? t('Not found');
  useLayoutEffect(() => {
    document.title = `${title} · Kvorum`;
  }, [title]);
  if (page && (isRoot || !page.needsRoot)) {
    return h(page.component, { params });
  }
  const reason = page
    ? emptyState('lock', t('This page needs the root role'), t('It shows data about all keys and all users.'))
    : emptyState('search', t('There is no such page'), t('Check the address, or choose a page from the menu.'));
  return fragment(pageHeader(title, null), div('card', reason));
}

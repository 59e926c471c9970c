import { useState } from 'preact/hooks';
import { input } from '../components/elements.js';
import { usePages } from '../components/paging.js';
import { t } from '../language/language.js';
import { useQuery } from '../state/query.js';

const PAGE_SIZE = 20;

/**
 * One page of users or roles. Each name costs a call through the Raft log, so the list is paged and is not polled.
 * @template Detail
 * @param {() => Promise<string[] | undefined>} listNames
 * @param {(name: string) => Promise<Detail>} describe
 */
export function useNameList(listNames, describe) {
  const [filter, setFilter] = useState('');
  const [count, setCount] = useState(0);
  const { page, pager } = usePages(Math.ceil(count / PAGE_SIZE));
  const query = useQuery(async () => {
    const names = ((await listNames()) ?? []).filter((name) => name.includes(filter));
    setCount(names.length);
    return Promise.all(
      names.slice(page * PAGE_SIZE, (page + 1) * PAGE_SIZE).map(async (name) => ({ ...(await describe(name)), name })),
    );
  }, [page, filter]);
  const filterField = input({
    'aria-label': t('Filter by name'),
    placeholder: t('Filter by name'),
    onChange: (event) => setFilter(event.currentTarget.value),
  });
  return { query, pager, filterField };
}

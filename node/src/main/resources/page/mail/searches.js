// What was searched for. The address has only a key, since a page cannot erase the browser's history at logout.
import {SEARCHES} from './storage.js';

const MAX_SEARCHES = 100;

/** @returns {[string, string][]} keys and texts, the latest first */
const stored = () => JSON.parse(localStorage.getItem(SEARCHES) ?? '[]');

/** Empty if the search is forgotten. */
export const searchOf = (/** @type {string} */ key) => stored().find(([each]) => each === key)?.[1] ?? '';

/** Remembers a search, and returns its key. */
export function keyOfSearch(/** @type {string} */ text) {
  const [key] = stored().find(([, each]) => each === text) ?? [crypto.randomUUID().slice(0, 8)];
  localStorage.setItem(SEARCHES, JSON.stringify([[key, text], ...stored().filter(([each]) => each !== key)].slice(0, MAX_SEARCHES)));
  return key;
}

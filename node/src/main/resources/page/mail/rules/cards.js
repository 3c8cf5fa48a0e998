import {html} from '../../parts/html.js';
import {notify} from '../../parts/notice.js';
import {change, state} from '../../parts/state.js';
import {go, settingsLink} from '../place.js';
import {t} from '../texts.js';
import {awayView, hasAway, loadAway} from './away.js';
import {add, filtersView} from './filters.js';
import {hasFilters, loadFilters, saveRules} from './scripts.js';

/** Loads the settings that are about mail that comes, as far as the server has them. */
export async function load() {
  await Promise.all([hasAway() && loadAway(), hasFilters() && loadFilters()]);
  change({cards: (/** @type {any} */ all) => html`${awayView(all)}${filtersView(all)}`});
}

/** Has rules that move mail to a folder, or below it, go on doing so when it gets another name. */
export async function followFolder(/** @type {string} */ before, /** @type {string} */ after) {
  await loadFilters();
  const {rules, script} = state.filters;
  const isMeant = (/** @type {any} */ {folder}) => folder === before || folder?.startsWith(`${before}/`);
  if (rules?.some(isMeant)) {
    await saveRules(rules.map((/** @type {any} */ rule) => (isMeant(rule) ? {...rule, folder: after + rule.folder.slice(before.length)} : rule)), script.name);
  }
}

/** Whether the active filters move mail to a folder. A script of the user's own is taken to do so if it names the folder. */
export async function filesInto(/** @type {string} */ name) {
  await loadFilters();
  const {rules, text} = state.filters;
  return rules?.some((/** @type {import('./script.js').Rule} */ {folder}) => folder === name) ?? text.includes(JSON.stringify(name));
}

/** Begins a rule for mail like this: of its list, or of who wrote it. */
export async function filterLike(/** @type {any} */ mail) {
  await loadFilters();
  if (!state.filters.rules) {
    go(settingsLink);
    notify(t('ownScriptHere'));
    return;
  }
  const [, list] = /<([^<>\s]+)>\s*$/.exec(mail['header:List-Id:asText'] ?? '') ?? [];
  add({isAny: false, tests: [list ? {field: 'list', text: list} : {field: 'from', text: mail.from?.[0]?.email ?? ''}]});
}

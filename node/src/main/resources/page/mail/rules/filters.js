import {begin} from '../../parts/dialog.js';
import {html} from '../../parts/html.js';
import {icon, iconButton} from '../../parts/icons.js';
import {notify} from '../../parts/notice.js';
import {change, state} from '../../parts/state.js';
import {nameOf, wholeName} from '../mailboxes.js';
import {t} from '../texts.js';
import {newRule, ruleDialog} from './rule.js';
import {faultIn, saveRules, saveScript, use} from './scripts.js';

/** @typedef {import('./script.js').Rule} Rule */
/** @typedef {import('./scripts.js').Script} Script */

/** How is called what a rule looks for. @returns {Record<import('./script.js').Field, string>} */
const fieldNames = () => ({from: t('fieldFrom'), to: t('fieldTo'), subject: t('fieldSubject'), list: t('fieldList'), text: t('fieldText')});

/** Saves, and says so; or says why not. */
async function save(/** @type {Rule[]} */ rules, isBeside = false) {
  await saveRules(rules, t('filters'), isBeside);
  notify(t('saved'));
}

const tried = (/** @type {() => Promise<unknown>} */ run) => () => run().catch((refusal) => notify(t('notDone', refusal.message)));

/** Opens a rule to be written or changed. */
export const edit = (/** @type {Rule} */ rule, /** @type {number} */ place) =>
  ruleDialog(rule, fieldNames(), async (changed) => {
    const rules = state.filters.rules.slice();
    rules[place] = changed;
    await save(rules);
  });

export const add = (rule = newRule()) => edit(rule, state.filters.rules.length);

const remove = (/** @type {number} */ place) => tried(() => save(state.filters.rules.filter((/** @type {Rule} */ _, /** @type {number} */ index) => index !== place)));

const moveUp = (/** @type {number} */ place) => tried(() => {
  const rules = state.filters.rules.slice();
  rules.splice(place - 1, 0, ...rules.splice(place, 1));
  return save(rules);
});

/** A rule in two lines: which mail, and what happens to it. */
function ruleView(/** @type {Rule} */ rule, /** @type {number} */ place) {
  const names = fieldNames();
  const folder = state.folders.find((/** @type {any} */ each) => wholeName(each) === rule.folder);
  const done = [
    rule.folder && `${t('move')}: ${nameOf(folder) || rule.folder}`, rule.isDeleted && t('deleteAtOnce'), rule.isSeen && t('markSeen'), rule.isStarred && t('star'),
    rule.forward && `${t('forward')}: ${rule.forward}`, rule.isLast && t('lastFilter'),
  ].filter(Boolean);
  return html`<li>
    <button class="plain grow" @click=${() => edit(rule, place)}>
      <span>${rule.tests.map(({field, text}, index) => html`${index ? html` <span class="soft">${t(rule.isAny ? 'or' : 'and')}</span> ` : ''}${names[field]} <b dir="auto">“${text}”</b>`)}</span>
      <span class="soft small"><bdi>${done.join(' · ')}</bdi></span>
      ${rule.folder && !folder ? html`<span class="wrong small">${t('filterFolderMissing')}</span>` : ''}</button>
    ${place ? iconButton('up', t('earlier'), moveUp(place)) : ''}
    ${iconButton('trash', t('remove'), remove(place))}</li>`;
}

/** The script of somebody who writes his own: with the numbers of its lines, and what the server says of one. */
function scriptView(/** @type {any} */ {script, text}, /** @type {any} */ {scriptText = text, scriptFault}) {
  const written = (/** @type {any} */ event) => change({scriptText: event.target.value, scriptFault: null});
  const save = async () => {
    try {
      await saveScript(scriptText, script.name ?? '');
      change({scriptText: undefined, scriptFault: null});
      notify(t('saved'));
    } catch (refusal) {
      change({scriptFault: faultIn(/** @type {Error} */ (refusal))});
    }
  };
  return html`
    <p class="soft">${t('ownScript', script.name ?? '')}</p>
    <div class="script" dir="ltr"><ol aria-hidden="true">${scriptText.split('\n').map((/** @type {string} */ _, /** @type {number} */ index) => html`<li class=${scriptFault?.line === index + 1 ? 'wrong' : ''}></li>`)}</ol>
      <textarea spellcheck="false" autocapitalize="none" wrap="off" aria-label=${t('ownScriptLabel')} .value=${scriptText} @input=${written}></textarea></div>
    ${scriptFault ? html`<p class="wrong" role="alert">${scriptFault.line ? html`<b>${t('line', scriptFault.line)}</b> ` : ''}<bdi>${scriptFault.text}</bdi></p>` : ''}
    <div class="line"><button class="first" ?disabled=${scriptText === text} @click=${save}>${t('save')}</button>
      <button class="link" @click=${simple}>${t('simpleFilters')}</button></div>`;
}

const simple = () => begin({
  title: t('simpleFilters'),
  text: t('simpleFiltersText'),
  button: t('make'),
  run: () => save([], true),
});

const otherView = (/** @type {Script} */ script) => html`<p class="line"><span class="grow cut" dir="auto">${script.name}</span>
  <button @click=${tried(() => use(script))}>${t('useScript')}</button></p>`;

/** Among the settings: what happens to new mail. */
export function filtersView(/** @type {any} */ all) {
  const {filters} = all;
  if (!filters) {
    return '';
  }
  return html`<section class="card filters"><div class="line"><h2 class="grow">${t('filters')}</h2>${filters.rules ? html`<button @click=${() => add()}>${icon('add')} ${t('addFilter')}</button>` : ''}</div>
    ${filters.rules ? html`<p class="soft">${t('filtersText')}</p>${filters.rules.length ? html`<ol class="rules">${filters.rules.map(ruleView)}</ol>` : ''}` : scriptView(filters, all)}
    ${filters.others.length ? html`<p class="soft">${t('otherScripts')}</p>${filters.others.map(otherView)}` : ''}</section>`;
}

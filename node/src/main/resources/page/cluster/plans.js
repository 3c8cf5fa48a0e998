import {html} from '../parts/html.js';
import {state} from '../parts/state.js';
import {ask, part} from './api.js';
import {commandButton, word} from './command.js';
import {backLink, cardView, emptyView, factsView, href, loadingView, pageHead, pill, route} from './layout.js';
import {loadPage, pageData} from './page-data.js';
import {filter, filterView, list, loadList, pagerView, withQuery} from './paging.js';
import {changedSettings, fetchDefinitions, rejectWithLabels, settingField, settingLabel, settingsBody, valueText} from './settings.js';
import {dataTable} from './table.js';
import {t as common} from './texts/common.js';
import {t} from './texts/usage.js';

/** @typedef {import('./command.js').Command} Command */

const LIMITS = /** @type {const} */ ([
  'max-accounts', 'max-aliases', 'max-storage', 'recipients-per-hour', 'recipients-per-day',
  'account-recipients-per-hour', 'account-recipients-per-day', 'undelete-retention',
]);

const limitDefinitions = () => LIMITS.flatMap((name) => pageData().definitions.filter((each) => each.name === name));

/** @returns {Api.PlanBody[]} */
const plans = () => pageData().plans ?? [];

/** The plans, or the domains of the plan that the URL names. */
export const loadPlans = () => route().subject
  ? loadList('plan-domains', withQuery('GET /v1/domains', {plan: route().subject, search: filter('plan-domains')}))
  : loadPage({plans: 'GET /v1/plans', definitions: fetchDefinitions()});

export function plansView() {
  if (route().subject) {
    return domainsView(route().subject);
  }
  const cards = plans().length ? html`<div class="plans">${plans().map(planView)}</div>` : emptyView(t('noPlans'));
  return html`${pageHead(t('plans'), pageData().plans ? commandButton(edit(), 'first') : '')}${pageData().plans ? cards : loadingView()}`;
}

export const loadPlanCard = (/** @type {string} */ domain) =>
  loadPage({domainLimits: `GET /v1/domains/${part(domain)}/settings`, definitions: fetchDefinitions(), ...(state.caller.operator && {plans: 'GET /v1/plans'})});

/** A domain's plan, and the limits that apply to it. */
export function planCard(/** @type {string} */ domain) {
  const {settings, planLimits} = pageData().domainLimits ?? {};
  return settings
    ? cardView(
      {title: settings.plan ? t('planNamed', settings.plan) : t('limits'), name: 'plan', actions: plans().length ? commandButton(assign(domain, settings.plan)) : ''},
      limitsView({...planLimits, ...settings}, settings.plan ? settings : {}))
    : '';
}

const planView = (/** @type {Api.PlanBody} */ plan) => cardView(
  {title: plan.name, name: 'plan', actions: [commandButton(edit(plan)), plan.domains ? '' : commandButton(remove(plan))]},
  limitsView(plan.limits, {}),
  html`<p><a href=${href('plans', plan.name)}>${t('domainCount', plan.domains)}</a></p>`);

function limitsView(/** @type {Record<string, string>} */ limits, /** @type {Record<string, string>} */ overrides) {
  const facts = limitDefinitions().filter(({name}) => name in limits)
    .map((each) => [settingLabel(each.name), html`${valueText(each, limits[each.name])} ${each.name in overrides ? pill(t('override')) : ''}`]);
  return facts.length ? factsView(facts) : html`<p class="soft">${t('noLimits')}</p>`;
}

const domainsView = (/** @type {string} */ plan) => html`
  ${backLink(href('plans'), t('plans'))}${pageHead(t('planNamed', plan))}
  <div class="line">${filterView('plan-domains', t('search'), true)}</div>
  ${dataTable('plan-domains', [{label: common('domain'), cell: (name) => html`<a href=${href('domains', name, 'usage')}>${name}</a>`}], list('plan-domains').items ?? [])}
  ${pagerView('plan-domains', t('noDomains'))}`;

/**
 * @param {Api.PlanBody=} plan none to add one
 * @returns {Command}
 */
function edit(plan) {
  const definitions = limitDefinitions();
  const nameOf = (/** @type {Record<string, string>} */ values) => plan?.name ?? values.name.trim();
  const changes = (/** @type {Record<string, string>} */ values) => changedSettings(definitions, plan?.limits ?? {}, values);
  return {
    title: plan ? t('planNamed', plan.name) : t('addPlan'),
    button: plan ? common('edit') : t('addPlan'),
    confirm: common('save'),
    text: t('planText'),
    fields: [
      ...(plan ? [] : [{name: 'name', label: common('name'), hint: t('nameHint')}]),
      ...definitions.map((each) => settingField(each, plan?.limits[each.name] ?? '')),
    ],
    line: (values) => ['staffetta plan set', word(nameOf(values) || 'PLAN'), ...changes(values).map(({name, value}) => word(`${name}=${value}`))].join(' '),
    run: async (values) => !plan && plans().some(({name}) => name === nameOf(values))
      ? Promise.reject(new Error(t('planExists')))
      : ask(`PATCH /v1/plans/${part(nameOf(values))}`, {limits: settingsBody(changes(values))}).catch(rejectWithLabels),
  };
}

/** @returns {Command} */
const remove = (/** @type {Api.PlanBody} */ {name}) => ({
  title: t('removePlan', name),
  button: common('remove'),
  isDanger: true,
  line: () => `staffetta plan remove ${word(name)}`,
  run: () => ask(`DELETE /v1/plans/${part(name)}`),
});

/** @returns {Command} */
const assign = (/** @type {string} */ domain, /** @type {string | undefined} */ current) => ({
  title: t('changePlan'),
  button: t('changePlan'),
  confirm: common('save'),
  text: t('changePlanText'),
  fields: [{name: 'plan', label: t('plan'), value: current, isOptional: true,
    options: [['', common('none')], ...plans().map(({name}) => /** @type {[string, string]} */ ([name, name]))]}],
  line: ({plan}) => `staffetta domain set ${word(domain)} ${word(`plan=${plan}`)}`,
  run: ({plan}) => ask(`PATCH /v1/domains/${part(domain)}/settings`, {settings: {plan}}),
});

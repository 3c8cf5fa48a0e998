// How the admin console's requests, such as `PUT /v1/aliases/${part(address)}`, get their types.
// PageTypesTest generates the rest of the namespace from the server's declarations.
declare namespace Api {
  /** What part() returns. It stands for a parameter, so that a request's type is a key of Operations. */
  type Part = '{}';

  /** A method and a path, with or without a query. */
  type Request = keyof Operations | `${keyof Operations}?${string}`;

  type OperationOf<R> = Operations[(R extends `${infer Key}?${string}` ? Key : R) & keyof Operations];

  type Reply<R> = OperationOf<R>['reply'];

  /** In a request, a field that may be null may also be left out. */
  type Draft<T> = T extends string ? T
    : {[K in keyof T as null extends T[K] ? never : K]: T[K]} & {[K in keyof T as null extends T[K] ? K : never]?: T[K]};

  /** The arguments after the request: its body, if it has one. */
  type Body<R> = OperationOf<R>['body'] extends void ? [] : [body: Draft<OperationOf<R>['body']>];

  type Query<R> = Partial<Record<OperationOf<R>['query'], string>>;

  type NamesIn<Q> = Q extends `${infer First}&${infer Rest}` ? NamesIn<First> | NamesIn<Rest> : Q extends `${infer Name}=${string}` ? Name : never;

  /** The request itself, unless its query has a parameter that the operation does not declare. */
  type Checked<R> = R extends `${string}?${infer Q}` ? ([NamesIn<Q>] extends [OperationOf<R>['query']] ? R : never) : R;

  /** The requests without a body whose reply is a T. */
  type RequestFor<T> = {
    [K in keyof Operations]: [Operations[K]['reply'], Operations[K]['body']] extends [T, void] ? K : never
  }[keyof Operations];
}

/** What the console keeps of the API's replies in the state of its page. */
interface PageState {
  caller: Api.CallerInfo;
  status: Api.ClusterStatus;
  throttles?: Api.ThrottleStatus;
  busiestAccounts?: Api.AccountLoadBody[];
  heldMail?: Api.HeldMail | null;
  outboundCounts?: {domain: string, report: Api.DeliverabilityReport};
  events?: Partial<Api.TraceEvents> & {path: string, until: string, searchedAt: number, error?: string};
  [other: string]: any;
}

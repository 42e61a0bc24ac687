/** The JSON schemas of everything that `-o json` prints, by the name of the report. */
export declare const reportSchemas: () => ReadonlyMap<string, Readonly<Record<string, unknown>>>

/** A gauge with its samples. Unknown values have no sample, because they are not zero. */
export interface Family {
  /** The name without the prefix. It ends with the unit, if there is one. */
  readonly name: string
  readonly help: string
  readonly samples: readonly MetricSample[]
}

export interface MetricSample {
  readonly labels: Readonly<Record<string, string>>
  readonly value: number
}

import type { JSX } from 'preact';
import { mayChoose } from '../chapter-runner.js';

interface ChoiceProps<T> {
  readonly legend: string;
  readonly options: readonly T[];
  readonly chosen: T;
  readonly labelOf: (option: T) => string;
  readonly onChoose: (option: T) => void;
}

/** Lets the reader choose what a step's button does, until it is pressed. */
export function Choice<T extends string>(props: ChoiceProps<T>): JSX.Element {
  const { legend, options, chosen, labelOf, onChoose } = props;
  return (
    <fieldset disabled={!mayChoose()}>
      <legend>{legend}</legend>
      {options.map((option) => (
        <label key={option}>
          <input type="radio" name="choice" checked={option === chosen} onChange={() => onChoose(option)} />{' '}
          {labelOf(option)}
        </label>
      ))}
    </fieldset>
  );
}

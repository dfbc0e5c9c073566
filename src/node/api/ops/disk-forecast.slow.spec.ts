import { expect, it } from 'vitest';
import { DiskForecast } from './disk-forecast.js';

const DAY = 86_400;

/** Scrapes every 30 s, and returns the last forecast. */
function forecastAfter(seconds: number, freeAt: (second: number) => number): number {
  const forecast = new DiskForecast();
  let left = NaN;
  for (let second = 0; second <= seconds; second += 30) left = forecast.secondsLeft(second * 1000, freeAt(second));
  return left;
}

it('extrapolates steady growth, once it has a quarter of an hour', () => {
  const freeAt = (second: number): number => 1e9 - 1_000 * second;
  expect(forecastAfter(600, freeAt)).toBe(Infinity);
  expect(forecastAfter(900, freeAt)).toBe(1e6 - 900);
});

it('predicts nothing while free space is constant or rises', () => {
  expect(forecastAfter(3_600, () => 1e9)).toBe(Infinity);
  expect(forecastAfter(3_600, (second) => 1e9 + second)).toBe(Infinity);
});

it.each([
  ['a backup', -5e8],
  ['an enlarged volume', 5e9],
])('does not take %s for a trend', (_, step) => {
  const freeAt = (second: number): number => 1e9 - 1_000 * second + (second > 1_000 ? step : 0);
  expect(forecastAfter(3_600, freeAt)).toBe(freeAt(3_600) / 1_000);
});

it('forgets growth that ended over a day ago', () => {
  expect(forecastAfter(DAY + 7_200, (second) => 1e9 - 1_000 * Math.min(second, 7_200))).toBe(Infinity);
});

it('counts a daily batch only if it lasts over a quarter of an hour', () => {
  const afterBatch = (minutes: number): number =>
    forecastAfter(DAY, (second) => 1e9 - 1_000 * Math.min(second, minutes * 60));
  expect(afterBatch(15)).toBe(Infinity);
  expect(afterBatch(16)).toBeLessThan(Infinity);
});

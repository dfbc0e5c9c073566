/** A value that the lab sets. A value set with a lease overrides the permanent value until the lease ends. */
export class LabSetting<T> {
  #permanent: T | undefined;
  #leased: { readonly value: T | undefined; readonly lease: string } | undefined;

  get value(): T | undefined {
    return this.#leased === undefined ? this.#permanent : this.#leased.value;
  }

  /** The value that remains when all leases have ended. */
  get permanent(): T | undefined {
    return this.#permanent;
  }

  set(value: T | undefined, lease?: string): void {
    if (lease === undefined) this.#permanent = value;
    this.#leased = lease === undefined ? undefined : { value, lease };
  }

  /** Clears the value set with this lease, or all values if no lease is given. */
  end(lease?: string): void {
    if (lease === undefined) this.set(undefined);
    else if (this.#leased?.lease === lease) this.#leased = undefined;
  }
}

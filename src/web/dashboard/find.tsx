// Finds members by a part of their name or address. The key `/` leads here from every page.

import { useSignal } from '@preact/signals'
import { useRef } from 'preact/hooks'
import { useKey } from '../keys.tsx'
import type { MemberJson } from './api.ts'
import { list } from './cluster.ts'
import { caseLink } from './links.ts'
import { livingFirst, MemberNames } from './member-names.tsx'

export function Find() {
  const text = useSignal('')
  const input = useRef<HTMLInputElement>(null)
  useKey('/', () => input.current?.select())
  const found =
    text.value === '' ? [] : livingFirst(list.value.filter((one) => matches(one, text.value)))
  const leave = (): void => {
    text.value = ''
    input.current?.blur()
  }
  const openFirst = (event: Event): void => {
    event.preventDefault()
    const [first] = found
    if (first === undefined) return
    location.hash = caseLink(first.name)
    leave()
  }
  return (
    <search
      class="find"
      onKeyDown={({ key }) => {
        if (key === 'Escape') leave()
      }}
      onClick={({ target }) => {
        if (target instanceof HTMLAnchorElement) leave()
      }}
    >
      <form onSubmit={openFirst}>
        <input
          ref={input}
          type="search"
          aria-label="Find a member"
          placeholder="Find a member"
          autocomplete="off"
          value={text.value}
          onInput={({ currentTarget }) => {
            text.value = currentTarget.value
          }}
        />
      </form>
      {text.value !== '' && (
        <div class="found">
          <p class="faint" role="status">
            {found.length === 0
              ? 'No member has this in its name or address.'
              : `${found.length} found`}
          </p>
          <MemberNames members={found} />
        </div>
      )}
    </search>
  )
}

function matches({ name, address }: MemberJson, text: string): boolean {
  return name.toLowerCase().includes(text.trim().toLowerCase()) || address.includes(text.trim())
}

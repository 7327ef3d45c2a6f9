// Zooming and panning of a picture in a scrolling frame.
import { useLayoutEffect, useRef, useState } from "preact/hooks"

const smallest = 0.02
const largest = 2

/** useViewport returns the scale of a picture and the properties of its frame. A new search goes back to full size. */
export function useViewport(picture: { width: number; height: number }, search: string) {
  const ref = useRef<HTMLDivElement>(null)
  const [scale, setScale] = useState(1)
  const scroll = useRef<[number, number] | null>(null) // where to scroll once the new scale is drawn
  useLayoutEffect(() => {
    if (scroll.current) ref.current!.scrollTo(...scroll.current)
    scroll.current = null
  }, [scale])
  useLayoutEffect(() => setScale(1), [search])
  useLayoutEffect(() => ref.current!.querySelector(".match")?.scrollIntoView({ block: "nearest", inline: "center" }), [search])

  /** zoom keeps a point of the frame in place, by default its centre. */
  const zoom = (factor: number, x = ref.current!.clientWidth / 2, y = ref.current!.clientHeight / 2) => {
    const frame = ref.current!
    const next = Math.min(largest, Math.max(smallest, scale * factor))
    scroll.current = [((frame.scrollLeft + x) * next) / scale - x, ((frame.scrollTop + y) * next) / scale - y]
    setScale(next)
  }
  const fit = () => zoom(Math.min(1, (ref.current!.clientWidth - 1) / picture.width, (ref.current!.clientHeight - 1) / picture.height) / scale)
  const onWheel = (e: WheelEvent) => {
    if (!e.ctrlKey) return // touchpads report a pinch with this key
    e.preventDefault()
    const { left, top } = ref.current!.getBoundingClientRect()
    zoom(Math.exp(-e.deltaY / 400), e.clientX - left, e.clientY - top)
  }
  const panning = useRef(false)
  const onPointerDown = (e: PointerEvent) => (panning.current = e.pointerType === "mouse" && (e.target as Element).matches(".scroller > svg"))
  const onPointerMove = (e: PointerEvent) => panning.current && e.buttons === 1 && ref.current!.scrollBy(-e.movementX, -e.movementY)
  return { scale, zoom, fit, frame: { ref, onWheel, onPointerDown, onPointerMove } }
}

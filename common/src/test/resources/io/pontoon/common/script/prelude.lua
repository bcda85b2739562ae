-- Precedes each random script: variables to work on, and a record of what happens.
local record, ticks = {}, 0

-- A value as text that shows neither addresses, nor the order of keys, nor the sign of a NaN.
local function show(value, depth)
  local kind = type(value)
  if kind == 'number' then return value ~= value and 'nan' or ('%.17g'):format(value) end
  if kind == 'string' then return ('%q'):format(value) end
  if kind == 'boolean' then return tostring(value) end
  if kind ~= 'table' or depth == 0 then return kind end
  local entries = {}
  for key, item in pairs(value) do
    entries[#entries + 1] = show(key, 0) .. '=' .. show(item, depth - 1)
  end
  table.sort(entries)
  return '{' .. table.concat(entries, ',') .. '}'
end

local function note(...) record[#record + 1] = select('#', ...) .. show({...}, 4) end
local function try(body) note(pcall(body, 1, 'two')) end
local function tick() ticks = ticks + 1 if ticks > 60 then error('enough', 0) end end
local function id(...) return ... end
local function short(text) return type(text) == 'string' and text:sub(1, 80) or text end
local function real(number) return number ~= number and 7 or number end

local meta = {}
for event in ('add sub mul div mod pow unm concat eq lt call index newindex'):gmatch('%a+') do
  meta['__' .. event] = function(...) note(event, ...) return #event > 2 and #event, 'more' end
end

local a, b, n, m, s, u = nil, true, 3, -1.5, 'hello, world', '12'
local t, list, f = {x = 1, y = {z = 'deep'}}, {5, 3, 8}, id
local object, other = setmetatable({}, meta), setmetatable({1}, meta)
math.randomseed(1)

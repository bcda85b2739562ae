# A job that counts how often it is done. Run as a program, it enqueues JOBS of them.
require "sidekiq"

class Count
  include Sidekiq::Worker

  def perform(number)
    Sidekiq.redis { |redis| redis.hincrby("done:sidekiq", number, 1) }
  end
end

if $PROGRAM_NAME == __FILE__
  Integer(ENV.fetch("JOBS")).times do |number|
    Count.set(queue: %w[high default low][number % 3]).perform_in(number % 2, number) # every other one is scheduled
    sleep 0.1
  end
end
